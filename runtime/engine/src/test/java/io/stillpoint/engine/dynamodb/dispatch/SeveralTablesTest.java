package io.stillpoint.engine.dynamodb.dispatch;

import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.protocol.memory.MemoryBudget;
import io.stillpoint.support.concurrent.Threads;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests batches whose tables are read and written concurrently. */
@Tag("NET-8")
class SeveralTablesTest {
  private static final List<String> TABLES = List.of("one", "two");
  private static final String KEY = "{'h':{'S':'%d'}}";
  private static final long ROOMY = 64 << 20;

  private final Sqlite sqlite = Sqlite.inMemory();
  private final FaultyStorage storage = new FaultyStorage(sqlite.storage());
  private MemoryBudget responses;
  private Server server;

  private void start(long budget, int items, int itemBytes) {
    responses = MemoryBudget.forResponses(budget);
    server =
        new Server(
            storage,
            Duration.ofSeconds(25),
            InstantSource.system(),
            64,
            MemoryBudget.forRequests(),
            responses);
    String put = "{'TableName':'%s','Item':{'h':{'S':'%d'},'v':{'S':'%s'}}}";
    for (String table : TABLES) {
      server.create(table, false);
      for (int item = 0; item < items; item++) {
        server.ok("PutItem", put.formatted(table, item, "x".repeat(itemBytes)));
      }
    }
  }

  @AfterEach
  void stop() {
    try {
      await("all memory is released", () -> responses.reserved() == 0);
    } finally {
      server.close();
      sqlite.close();
    }
  }

  private static String repeat(int items, String template) {
    return IntStream.range(0, items).mapToObj(template::formatted).collect(Collectors.joining(","));
  }

  private static String batchGet(int items) {
    return "{'RequestItems':{'one':{'Keys':[%1$s]},'two':{'Keys':[%1$s]}}}"
        .formatted(repeat(items, KEY));
  }

  private static String statements(int items, String statement) {
    String ofTable = repeat(items, "{'Statement':'" + statement + "','Parameters':[{'S':'%d'}]}");
    return "{'ReturnConsumedCapacity':'TOTAL','Statements':[%s,%s]}"
        .formatted(ofTable.replace("TABLE", "one"), ofTable.replace("TABLE", "two"));
  }

  private static long count(String text, String response) {
    return Pattern.compile(text, Pattern.LITERAL).matcher(response).results().count();
  }

  private CompletableFuture<String> sendAsync(String operation, String body) {
    return CompletableFuture.supplyAsync(
        () -> server.ok(operation, body), task -> Threads.start("client", task));
  }

  @Test
  void readsWholeTableWhileAnotherHangs() {
    start(ROOMY, 8, 1);
    AtomicInteger reads = new AtomicInteger();
    storage.beforeRead = real -> reads.incrementAndGet();
    CompletableFuture<Void> first = storage.holdNextReadResult();
    CompletableFuture<String> response = sendAsync("BatchGetItem", batchGet(8));
    await("the second table has its second read", () -> reads.get() >= 2);
    first.completeExceptionally(new TransientException("down"));
    assertEquals(8, count("'v'", response.join()));
    assertTrue(
        response.join().endsWith("'UnprocessedKeys':{'one':{'Keys':[" + repeat(8, KEY) + "]}}}"));
  }

  @Test
  void tablesShareSixteenMegabytes() {
    start(ROOMY, 23, 390 * 1024);
    String response = server.ok("BatchGetItem", batchGet(23));
    assertEquals(42, count("'v'", response));
    assertEquals(46, count("'h'", response), "items and unprocessed keys");
  }

  @Test
  void tablesShareMemoryBudget() {
    start(3 * MemoryBudget.MAX_ITEM_BYTES, 3, 390 * 1024);
    String response = server.ok("BatchGetItem", batchGet(3));
    assertEquals(3, count("'v'", response));
    assertEquals(6, count("'h'", response), "items and unprocessed keys");
  }

  @Test
  void statementsWithoutMemoryForTheirResultAreNotApplied() {
    start(3 * MemoryBudget.MAX_ITEM_BYTES, 3, 390 * 1024);
    String response =
        server.ok(
            "BatchExecuteStatement",
            statements(3, "DELETE FROM TABLE WHERE h = ? RETURNING ALL OLD *"));
    assertEquals(3, count("'v'", response));
    assertEquals(3, count("ThrottlingError", response));
    assertTrue(server.ok("Scan", "{'TableName':'two','Select':'COUNT'}").contains("'Count':3"));
  }

  @Test
  void answersStatementsInTheirOrder() {
    start(ROOMY, 1, 1);
    CompletableFuture<Void> first = storage.holdNextReadResult();
    CompletableFuture<String> response =
        sendAsync("BatchExecuteStatement", statements(1, "SELECT h FROM TABLE WHERE h = ?"));
    await(
        "the second statement has its result",
        () -> responses.reserved() % MemoryBudget.MAX_ITEM_BYTES != 0);
    first.complete(null);
    assertTrue(
        response.join().matches(".*'one'.*'two'.*ConsumedCapacity.*'one'.*'two'.*"),
        response.join());
  }
}
