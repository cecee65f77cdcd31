package io.stillpoint.engine.dynamodb.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.fixtures.mongodb.MongoTestServer;
import io.stillpoint.mongodb.MongoInstance;
import io.stillpoint.mongodb.MongoInstances;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs transactions on one engine while another keeps updating one of their items in MongoDB. */
@Tag("DDB-4")
@Tag("slow")
class MongoContentionTest {
  private static final int TRANSACTIONS = 6;

  /** Sorts after the other items, which gives the updater the most time to interfere. */
  private static final String HOT = "z";

  private final AtomicBoolean done = new AtomicBoolean();

  @ParameterizedTest
  @ValueSource(ints = {2, 100})
  void commitsTransactionsBesideUpdater(int items) {
    String database = MongoTestServer.createDatabase();
    try (MongoInstance firstInstance = MongoInstances.open("first", database);
        MongoInstance secondInstance = MongoInstances.open("second", database);
        Server first = new Server(firstInstance.storage());
        Server second = new Server(secondInstance.storage())) {
      second.route(first.create("tab", false), Server.INSTANCE);
      first.ok("TransactWriteItems", transaction(items));
      second.ok("UpdateItem", increment(HOT));
      CompletableFuture<Integer> updates = CompletableFuture.supplyAsync(() -> update(second));
      List<Integer> statuses = new ArrayList<>();
      long start = System.nanoTime();
      for (int i = 0; i < TRANSACTIONS; i++) {
        statuses.add(first.send("TransactWriteItems", transaction(items)).status());
      }
      done.set(true);
      System.out.printf(
          "%d items: %s in %d ms, beside %d updates%n",
          items, statuses, (System.nanoTime() - start) / 1_000_000, updates.join());
      assertEquals(Collections.nCopies(TRANSACTIONS, 200), statuses);
      assertEquals(
          "{'Item':{'h':{'S':'z'},'v':{'N':'" + (2 + TRANSACTIONS + updates.join()) + "'}}}",
          first.ok("GetItem", "{'TableName':'tab','Key':{'h':{'S':'z'}},'ConsistentRead':true}"));
    } finally {
      done.set(true);
      MongoTestServer.dropDatabase(database);
    }
  }

  private int update(Server server) {
    int count = 0;
    for (; !done.get(); count++) {
      server.ok("UpdateItem", increment(HOT));
    }
    return count;
  }

  private static String transaction(int items) {
    return IntStream.range(0, items)
        .mapToObj(i -> "{'Update':" + increment(i == 0 ? HOT : "k" + i) + "}")
        .collect(Collectors.joining(",", "{'TransactItems':[", "]}"));
  }

  private static String increment(String key) {
    return "{'TableName':'tab','Key':{'h':{'S':'"
        + key
        + "'}},'UpdateExpression':'ADD v :one','ExpressionAttributeValues':{':one':{'N':'1'}}}";
  }
}
