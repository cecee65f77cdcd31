package io.stillpoint.engine.dynamodb.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.request.Request;
import io.stillpoint.engine.request.Response;
import io.stillpoint.engine.testing.Waits;
import io.stillpoint.protocol.memory.MemoryBudget;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that parsing stays within the request budget and that large bodies are parsed on a pool.
 */
@Tag("DDB-10")
@Tag("ci")
class RequestMemoryTest {
  private static final int CAPACITY = 4 << 20;
  private static final String TINY = "{'N':'1'}";

  private final MemoryBudget memory = MemoryBudget.forRequests(CAPACITY);
  private final MemoryBudget responses = MemoryBudget.forResponses(CAPACITY);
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
            memory,
            responses);
    server.create("tab", false);
  }

  @AfterEach
  void stop() {
    server.close();
    sqlite.close();
    assertEquals(0, memory.reserved(), "bytes still reserved for requests");
    assertEquals(0, responses.reserved(), "bytes still reserved for responses");
  }

  private static String put(String value) {
    return "{'TableName':'tab','Item':{'h':{'S':'a'},'v':" + value + "}}";
  }

  private static String list(int values) {
    return "{'L':[" + (TINY + ",").repeat(values - 1) + TINY + "]}";
  }

  @Test
  void returns400WhenRequestExceedsWholeBudget() {
    // 400 KB of JSON for an item that DynamoDB would accept.
    Client.Reply rejected = server.send("PutItem", put(list(40_000)));
    assertEquals(400, rejected.status());
    assertTrue(rejected.text().contains("more than the 4096 KB of memory"), rejected::text);
    server.ok("PutItem", put(list(4_000)));
  }

  @Test
  void returns503WhileBudgetIsInUse() {
    String large = put(list(12_000));
    try (MemoryBudget.Reservation others = memory.newReservation()) {
      others.grow(CAPACITY * 3 / 4);
      Client.Reply rejected = server.send("PutItem", large);
      assertEquals(503, rejected.status());
      assertTrue(rejected.text().contains("Requests in flight are using"), rejected::text);
      server.ok("PutItem", put(TINY));
      server.ok("PutItem", put("{'S':'" + "x".repeat(10_000) + "'}"));
    }
    server.ok("PutItem", large);
  }

  @Test
  void refusesItemWhoseNumbersExpandBeyondFourMegabytes() {
    String numbers = "{'L':[" + "{'N':'1e125'},".repeat(7_999) + "{'N':'1e125'}]}";
    server.ok("PutItem", put(numbers));
    String refusal =
        server.fails(
            "UpdateItem",
            "{'TableName':'tab','Key':{'h':{'S':'a'}},'UpdateExpression':'SET a = v, b = v, c = v'}");
    assertTrue(refusal.startsWith("ValidationException: The item takes more than 4 MB"), refusal);
  }

  @Test
  void releasesMemoryOnEveryPath() {
    String text = "{'S':'" + "x".repeat(300_000) + "'}";
    server.ok("PutItem", put(text));
    server.fails("PutItem", put(text).replace("'h'", "'other'"));
    server.fails("PutItem", put(text).replace("tab", "none"));
    server.fails("PutItem", put(text).replace("}}", "}"));
    server.fails("None", put(text));
  }

  @Test
  void parsesLargeBodyOnParserPool() throws Exception {
    assertEquals(Thread.currentThread().getName(), parserOf("x".repeat(1_000)));
    String parser = parserOf("x".repeat(100_000));
    assertTrue(parser.startsWith("stillpoint-parse-"), parser);
  }

  /** Returns the name of the thread that rejects a malformed body, and therefore parsed it. */
  private String parserOf(String malformed) throws Exception {
    CompletableFuture<String> thread = new CompletableFuture<>();
    server
        .engine()
        .handler()
        .handle(
            new Request(Client.CALLER, "PutItem", Bytes.utf8(malformed), "id"),
            response -> thread.complete(Thread.currentThread().getName()));
    return thread.get(10, TimeUnit.SECONDS);
  }

  /** A malformed body is answered on its parser thread, which the test keeps busy that way. */
  @ParameterizedTest
  @ValueSource(ints = {100_000, 1_100_000})
  void parsesForOneAccountWhileAnotherHasBacklog(int bytes) {
    int backlog = 2 * Runtime.getRuntime().availableProcessors() + 1;
    Request malformed =
        new Request(
            new Caller("111111111111", "host"), "PutItem", Bytes.utf8("x".repeat(bytes)), "id");
    CompletableFuture<Void> served = new CompletableFuture<>();
    AtomicInteger answered = new AtomicInteger();
    try {
      for (int i = 0; i < backlog; i++) {
        server
            .engine()
            .handler()
            .handle(
                malformed,
                response -> {
                  served.join();
                  answered.incrementAndGet();
                });
      }
      server.ok("PutItem", put(TINY) + " ".repeat(bytes));
    } finally {
      served.complete(null);
      Waits.await("the backlog is answered", () -> answered.get() == backlog);
    }
  }

  @Test
  void reservesResponseUntilReleased() throws Exception {
    server.ok("PutItem", put("{'S':'" + "x".repeat(300_000) + "'}"));
    CompletableFuture<Response> reply = new CompletableFuture<>();
    Bytes scan = Bytes.utf8("{\"TableName\":\"tab\"}");
    server
        .engine()
        .handler()
        .handle(new Request(Client.CALLER, "Scan", scan, "id"), reply::complete);
    Response response = reply.get(10, TimeUnit.SECONDS);
    assertEquals(200, response.status());
    assertEquals(response.body().length(), responses.reserved());
    response.release();
    assertEquals(0, responses.reserved());
  }
}
