package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends and requests more data than fits in the server's heap. The server must respond to or
 * disconnect those clients, keep serving others, and stay up (DDB-10).
 */
@Tag("DDB-10")
class SmallHeapIT {
  private static final String HEAP = "-Xmx192m -XX:TieredStopAtLevel=1";
  private static final Set<Integer> EXPECTED = Set.of(200, 400, 413, 503);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Number of near-maximum items needed for a 16 MB batch response. */
  private static final int ITEMS = 42;

  private static final String TEXT = "x".repeat(390_000);

  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final ExecutorService THREADS = Executors.newCachedThreadPool();

  @TempDir private static Path data;
  private static ServerProcess server;
  private static URI metrics;

  @BeforeAll
  static void start() throws Exception {
    String adminPort = Integer.toString(ServerProcess.freePort());
    metrics = URI.create("http://127.0.0.1:" + adminPort + "/metrics");
    server =
        ServerProcess.start(
            data,
            List.of(),
            Map.of("STILLPOINT_JAVA_OPTS", HEAP, "STILLPOINT_ADMIN_PORT", adminPort));
    assertEquals(
        200,
        send(
            "CreateTable",
            """
            {"TableName":"big","BillingMode":"PAY_PER_REQUEST",
             "AttributeDefinitions":[{"AttributeName":"h","AttributeType":"S"}],
             "KeySchema":[{"AttributeName":"h","KeyType":"HASH"}]}\
            """));
    Workloads.await("the table accepts writes", () -> send("PutItem", put("i0", TEXT)) == 200);
    for (int i = 1; i < ITEMS; i++) {
      assertEquals(200, send("PutItem", put("i" + i, TEXT)));
    }
  }

  @AfterAll
  static void stop() throws Exception {
    THREADS.shutdownNow();
    if (server != null) {
      assertEquals(0, server.stop(), server::output);
    }
  }

  @AfterEach
  void assertStillServing() throws Exception {
    Workloads.await("the memory is released", () -> send("PutItem", put("after", TEXT)) == 200);
    Workloads.await("a large response succeeds", () -> send("BatchGetItem", getAll()) == 200);
  }

  private static int send(String operation, String body) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(server.endpoint())
            .timeout(TIMEOUT)
            .header("Content-Type", "application/x-amz-json-1.0")
            .header("X-Amz-Target", "DynamoDB_20120810." + operation)
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    return HTTP.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
  }

  private static long memoryEvictions() throws IOException, InterruptedException {
    HttpRequest request = HttpRequest.newBuilder(metrics).timeout(TIMEOUT).build();
    return HTTP.send(request, HttpResponse.BodyHandlers.ofLines())
        .body()
        .filter(line -> line.startsWith("stillpoint_evictions_total") && line.contains("memory"))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }

  private static String put(String key, String text) {
    return "{\"TableName\":\"big\",\"Item\":" + item(key, text) + "}";
  }

  private static String item(String key, String text) {
    return "{\"h\":{\"S\":\"" + key + "\"},\"t\":{\"S\":\"" + text + "\"}}";
  }

  private static String getAll() {
    return IntStream.range(0, ITEMS)
        .mapToObj(i -> "{\"h\":{\"S\":\"i" + i + "\"}}")
        .collect(Collectors.joining(",", "{\"RequestItems\":{\"big\":{\"Keys\":[", "]}}}"));
  }

  /**
   * Runs the clients while checking that small requests still get through. Returns the statuses
   * that the clients received.
   */
  private static Set<Integer> overload(List<Callable<Set<Integer>>> clients) throws Exception {
    List<Future<Set<Integer>>> running = new ArrayList<>();
    clients.forEach(client -> running.add(THREADS.submit(client)));
    int served = 0;
    long longest = 0;
    while (served < 20 || !running.stream().allMatch(Future::isDone)) {
      long began = System.nanoTime();
      int status = send("PutItem", put("small", "x"));
      longest = Math.max(longest, System.nanoTime() - began);
      assertTrue(status == 200 || status == 503, "a small put returned " + status);
      served += status == 200 ? 1 : 0;
    }
    System.out.printf(
        "SmallHeapIT: %d concurrent small puts, the slowest took %d ms%n",
        served, TimeUnit.NANOSECONDS.toMillis(longest));
    assertTrue(
        longest < TimeUnit.SECONDS.toNanos(20),
        "a small put took " + TimeUnit.NANOSECONDS.toMillis(longest) + " ms");
    Set<Integer> statuses = new TreeSet<>();
    for (Future<Set<Integer>> client : running) {
      statuses.addAll(client.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    }
    System.out.println("SmallHeapIT: statuses " + statuses);
    assertTrue(EXPECTED.containsAll(statuses), () -> "statuses " + statuses + server.output());
    return statuses;
  }

  private static Callable<Set<Integer>> sender(int times, String operation, String body) {
    return () -> {
      Set<Integer> statuses = new TreeSet<>();
      for (int i = 0; i < times; i++) {
        statuses.add(send(operation, body));
      }
      return statuses;
    };
  }

  /** This heap allows fewer keys per backend read than the transaction has. */
  @Test
  void checksEveryItemOfLargeTransaction() throws Exception {
    String check =
        """
        {"ConditionCheck":{"TableName":"big","Key":{"h":{"S":"t%d"}},
         "ConditionExpression":"t = :t","ExpressionAttributeValues":{":t":{"S":"%d"}}}}\
        """;
    List<String> checks = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      assertEquals(200, send("PutItem", put("t" + i, Integer.toString(i))));
      checks.add(check.formatted(i, i));
    }
    String transaction = "{\"TransactItems\":" + checks + "}";
    assertEquals(200, send("TransactWriteItems", transaction));
    assertEquals(200, send("PutItem", put("t29", "changed")));
    assertEquals(400, send("TransactWriteItems", transaction));
  }

  @Test
  void rejectsMillionTinyValues() throws Exception {
    String values = "{\"N\":\"1\"},".repeat(1_400_000) + "{\"N\":\"1\"}";
    String body =
        "{\"TableName\":\"big\",\"Item\":{\"h\":{\"S\":\"tiny\"},\"l\":{\"L\":[" + values + "]}}}";
    Set<Integer> statuses =
        overload(List.of(sender(3, "PutItem", body), sender(3, "PutItem", body)));
    assertTrue(!statuses.contains(200), () -> "statuses " + statuses);
  }

  @Test
  @Tag("slow")
  void largeBatchesShareMemoryBudget() throws Exception {
    List<Callable<Set<Integer>>> clients = new ArrayList<>();
    for (int c = 0; c < 16; c++) {
      int client = c;
      String body =
          IntStream.range(0, 25)
              .mapToObj(i ->
                  "{\"PutRequest\":{\"Item\":"
                      + item("b" + client + "-" + i, TEXT.substring(0, 360_000))
                      + "}}")
              .collect(Collectors.joining(",", "{\"RequestItems\":{\"big\":[", "]}}"));
      clients.add(sender(2, "BatchWriteItem", body));
    }
    Set<Integer> statuses = overload(clients);
    assertTrue(statuses.contains(200), () -> "statuses " + statuses);
  }

  @Test
  @Tag("slow")
  void boundsMemoryOfUnreadResponses() throws Exception {
    List<Callable<Set<Integer>>> clients = new ArrayList<>();
    List<NonReadingClient> nonReading = new ArrayList<>();
    long before = memoryEvictions();
    Future<?> eviction =
        THREADS.submit(() -> {
          Workloads.await("the server disconnects a client", () -> memoryEvictions() > before);
          return null;
        });
    for (int c = 0; c < 40; c++) {
      NonReadingClient client = new NonReadingClient(server.endpoint());
      nonReading.add(client);
      clients.add(() -> {
        client.send(64, "BatchGetItem", getAll());
        eviction.get();
        return client.statuses();
      });
    }
    try {
      overload(clients);
    } finally {
      for (NonReadingClient client : nonReading) {
        client.close();
      }
    }
  }
}
