package io.stillpoint.engine.dynamodb.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.memory.MemoryBudget;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a short response budget yields smaller responses or a 503. */
@Tag("DDB-10")
@Tag("ci")
class ResponseMemoryTest {
  private static final int ITEMS = 12;
  private static final int ITEM_BYTES = 300_000;
  private static final Deadline DEADLINE = Deadline.after(Duration.ofMinutes(1));

  /** Room for three items of the largest size. */
  private final MemoryBudget memory = MemoryBudget.forResponses(3 * MemoryBudget.MAX_ITEM_BYTES);

  private Sqlite sqlite;
  private Server server;

  @BeforeEach
  void start() {
    sqlite = Sqlite.inMemory();
    server =
        new Server(
            sqlite.storage(),
            Duration.ofSeconds(30),
            InstantSource.system(),
            64,
            MemoryBudget.forRequests(),
            memory);
    server.create("tab", true);
    String text = "x".repeat(ITEM_BYTES);
    for (int i = 0; i < ITEMS; i++) {
      server.ok(
          "PutItem",
          "{'TableName':'tab','Item':{'h':{'S':'a'},'r':{'N':'"
              + i
              + "'},'v':{'S':'"
              + text
              + "'}}}");
    }
  }

  @AfterEach
  void stop() {
    server.close();
    sqlite.close();
  }

  private static final String QUERY =
      "{'TableName':'tab','KeyConditionExpression':'h = :h',"
          + "'ExpressionAttributeValues':{':h':{'S':'a'}}";

  private static String keys() {
    return IntStream.range(0, ITEMS)
        .mapToObj(i -> "{'h':{'S':'a'},'r':{'N':'" + i + "'}}")
        .collect(Collectors.joining(","));
  }

  private static String gets(int items) {
    return "{'TransactItems':["
        + IntStream.range(0, items)
            .mapToObj(
                i -> "{'Get':{'TableName':'tab','Key':{'h':{'S':'a'},'r':{'N':'" + i + "'}}}}")
            .collect(Collectors.joining(","))
        + "]}";
  }

  private Json.Obj response(String operation, String body) {
    Client.Reply response = server.send(operation, body);
    assertEquals(200, response.status(), response::text);
    return response.body();
  }

  @Test
  void batchGetLeavesKeysUnprocessed() {
    Json.Obj response =
        response("BatchGetItem", "{'RequestItems':{'tab':{'Keys':[" + keys() + "]}}}");
    int returned = ((Json.Arr) ((Json.Obj) response.get("Responses")).get("tab")).elements().size();
    Json.Obj unprocessed = (Json.Obj) ((Json.Obj) response.get("UnprocessedKeys")).get("tab");
    assertTrue(returned > 0 && returned < ITEMS, "items returned: " + returned);
    assertEquals(ITEMS - returned, ((Json.Arr) unprocessed.get("Keys")).elements().size());
  }

  @Test
  void endsPageEarlyWithoutLosingItems() {
    try (MemoryBudget.Reservation others =
        memory.newReservation().reserve(5 * MemoryBudget.MAX_ITEM_BYTES / 2, DEADLINE)) {
      Json.Obj first = response("Query", QUERY + "}");
      assertEquals(1, ((Json.Arr) first.get("Items")).elements().size());
      assertEquals(ITEMS, server.pages("Query", QUERY).size());
      assertEquals(5 * MemoryBudget.MAX_ITEM_BYTES / 2, others.bytes());
    }
  }

  @Test
  void rejectsLargeReadsUntilMemoryIsFreed() {
    try (MemoryBudget.Reservation others =
        memory.newReservation().reserve(3 * MemoryBudget.MAX_ITEM_BYTES, DEADLINE)) {
      assertEquals(3 * MemoryBudget.MAX_ITEM_BYTES, others.bytes());
      for (String[] request :
          new String[][] {
            {"Query", QUERY + "}"},
            {"Scan", "{'TableName':'tab'}"},
            {"BatchGetItem", "{'RequestItems':{'tab':{'Keys':[" + keys() + "]}}}"},
            {"TransactGetItems", gets(2)}
          }) {
        Client.Reply rejected = server.send(request[0], request[1]);
        assertEquals(503, rejected.status(), request[0]);
        assertTrue(
            rejected.text().contains("Responses in flight are using 1200 of the 1200 KB"),
            rejected::text);
      }
      // Small reads need no reservation and still succeed.
      server.ok("GetItem", "{'TableName':'tab','Key':{'h':{'S':'a'},'r':{'N':'1'}}}");
      server.ok("Query", QUERY + ",'Select':'COUNT'}");
    }
    // The whole budget is free again: no path leaked a reservation.
    response("TransactGetItems", gets(3));
    response("Query", QUERY + "}");
    memory.newReservation().reserve(3 * MemoryBudget.MAX_ITEM_BYTES, DEADLINE).close();
  }

  /** Runs a test against a server whose table holds 100 small items. */
  private void withSmallItems(MemoryBudget budget, FaultyStorage storage, Runnable test) {
    try (Server small =
        new Server(
            storage,
            Duration.ofSeconds(30),
            InstantSource.system(),
            64,
            MemoryBudget.forRequests(),
            budget)) {
      server.close();
      server = small;
      server.create("small", true);
      for (int i = 0; i < 100; i++) {
        server.ok("PutItem", "{'TableName':'small','Item':{'h':{'S':'a'},'r':{'N':'" + i + "'}}}");
      }
      test.run();
      assertEquals(0, budget.reserved(), "bytes still reserved");
    }
  }

  @Test
  void readsSmallTransactionWithoutWorstCaseReservation() {
    withSmallItems(
        memory,
        new FaultyStorage(sqlite.storage()),
        () -> {
          try (MemoryBudget.Reservation others = memory.newReservation().reserve(1, DEADLINE)) {
            assertEquals(1, others.bytes());
            response("TransactGetItems", gets(3).replace("tab", "small"));
            response("TransactGetItems", gets(100).replace("tab", "small"));
          }
        });
  }

  @Test
  void admitsManyConcurrentSmallQueries() {
    MemoryBudget budget = MemoryBudget.forResponses(32 << 20);
    CountDownLatch inStorage = new CountDownLatch(64);
    FaultyStorage storage = new FaultyStorage(sqlite.storage());
    storage.beforeRange =
        (real, deadline) -> {
          inStorage.countDown();
          try {
            assertTrue(
                inStorage.await(20, TimeUnit.SECONDS),
                "all queries reach the backend concurrently");
          } catch (InterruptedException e) {
            throw new AssertionError(e);
          }
        };
    withSmallItems(
        budget,
        storage,
        () -> {
          String query = QUERY.replace("tab", "small") + ",'Limit':1}";
          List<CompletableFuture<Integer>> all =
              IntStream.range(0, 64)
                  .mapToObj(i ->
                      CompletableFuture.supplyAsync(
                          () -> server.send("Query", query).status(),
                          task -> new Thread(task).start()))
                  .toList();
          assertEquals(
              Set.of(200), all.stream().map(CompletableFuture::join).collect(Collectors.toSet()));
        });
  }
}
