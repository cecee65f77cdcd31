package io.stillpoint.system.security;

import static io.stillpoint.system.security.Amplifier.INDEXED;
import static io.stillpoint.system.security.Amplifier.PLAIN;
import static io.stillpoint.system.security.Amplifier.join;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.management.ThreadMXBean;
import com.sun.tools.attach.VirtualMachine;
import io.stillpoint.support.concurrent.Wait;
import io.stillpoint.system.Waits;
import io.stillpoint.system.kill.ServerProcess;
import io.stillpoint.system.security.Amplifier.Carrier;
import io.stillpoint.system.security.Amplifier.Shape;
import io.stillpoint.system.security.Amplifier.Term;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/**
 * Looks for requests that cost far more than was sent and stored, on a server with a heap of 256
 * MB. Another account reads and writes throughout, and none of its requests may fail.
 *
 * <p>Fails on {@code APPEND} and {@code COPY} if {@code UpdateProgram} does not stop at the item
 * size limit.
 */
@Tag("DDB-10")
@Tag("properties")
class AmplificationIT {
  private static final int CLIENTS = 24;

  /** The request timeout, and the second within which an evaluation must stop. */
  private static final Duration MAX_WORK = Duration.ofSeconds(5 + 1);

  /** Garbage per byte of JSON and pass: an update decodes a list about six times. */
  private static final long ALLOCATION_PER_BYTE = 400;

  /** Covers the largest batch that a request may produce, and the server's background work. */
  private static final long BASE_ALLOCATION = 600 << 20;

  private static final String SCHEMA =
      """
      'BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'k','KeyType':'HASH'}],
      'AttributeDefinitions':[
        {'AttributeName':'k','AttributeType':'N'},{'AttributeName':'g','AttributeType':'N'}]
      """;

  private static final ExecutorService THREADS = Executors.newCachedThreadPool();
  private static final List<String> NEIGHBOR_FAILURES = new CopyOnWriteArrayList<>();

  @TempDir private static Path data;
  private static ServerProcess server;
  private static AwsCredentialsIdentity attacker;
  private static JMXConnector jmx;
  private static ThreadMXBean serverThreads;

  @BeforeAll
  static void start() throws Exception {
    String options = "-Xmx256m -XX:+ExitOnOutOfMemoryError -XX:+UseSerialGC";
    server = ServerProcess.start(data, List.of(), Map.of("STILLPOINT_JAVA_OPTS", options));
    VirtualMachine jvm = VirtualMachine.attach(Long.toString(server.pid()));
    jmx = JMXConnectorFactory.connect(new JMXServiceURL(jvm.startLocalManagementAgent()));
    jvm.detach();
    serverThreads =
        ManagementFactory.getPlatformMXBean(jmx.getMBeanServerConnection(), ThreadMXBean.class);

    attacker = createKey("111111111111");
    AwsCredentialsIdentity neighbor = createKey("222222222222");
    String keys = index("keys", "KEYS_ONLY");
    createTable(attacker, PLAIN, keys + "]");
    createTable(
        attacker,
        INDEXED,
        keys
            + join(19, "", i -> "," + index("all" + i, "ALL"))
            + "],'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_AND_OLD_IMAGES'}");
    createTable(neighbor, PLAIN, keys + "]");
    THREADS.execute(() -> useTable(neighbor));
  }

  @AfterEach
  void neighborWasServed() {
    List<String> failures = List.copyOf(NEIGHBOR_FAILURES);
    NEIGHBOR_FAILURES.clear();
    assertEquals(List.of(), failures, server::output);
  }

  @AfterAll
  static void stop() throws Exception {
    THREADS.shutdownNow();
    try (ServerProcess stopped = server) {
      jmx.close();
      assertEquals(0, stopped.stop(), stopped::output);
    }
  }

  @Test
  void refusesUpdateThatMultipliesItem() {
    Amplifier request = new Amplifier(Shape.NUMBERS, Term.APPEND, Carrier.SINGLE, PLAIN);
    String response = measure(request);
    assertTrue(response.contains("Item size to update has exceeded"), response);
  }

  /** DynamoDB accepts this, so a time limit alone would not do. */
  @Test
  void searchesLongTextForLongText() {
    for (Shape shape : List.of(Shape.TEXT, Shape.BINARY)) {
      String response = measure(new Amplifier(shape, Term.CONTAINS, Carrier.SINGLE, PLAIN));
      assertTrue(response.contains("ConditionalCheckFailed"), response);
    }
  }

  /** The first requests are those that have been found before. */
  static Stream<Amplifier> requests() {
    long seed = Long.getLong("stillpoint.seed", System.nanoTime());
    System.out.println("AmplificationIT: -Dstillpoint.seed=" + seed);
    Random random = new Random(seed);
    return Stream.concat(
        Stream.of(
            new Amplifier(Shape.NUMBERS, Term.COPY, Carrier.PARTIQL, PLAIN),
            new Amplifier(Shape.NUMBERS, Term.ASSIGN, Carrier.TRANSACTION, PLAIN),
            new Amplifier(Shape.LIST_OF_SETS, Term.CONTAINS, Carrier.SCAN, PLAIN),
            new Amplifier(Shape.TEXT, Term.NAME, Carrier.QUERY, PLAIN),
            new Amplifier(Shape.TEXT, Term.SELECT_NAME, Carrier.SINGLE, PLAIN)),
        Stream.generate(() -> Amplifier.random(random))
            .limit(6L * Integer.getInteger("stillpoint.rounds", 1)));
  }

  @ParameterizedTest
  @MethodSource("requests")
  void boundsWorkOf(Amplifier request) {
    measure(request);
  }

  static Stream<Amplifier> floods() {
    return Stream.of(
        new Amplifier(Shape.EMPTY_MAPS, Term.APPEND, Carrier.SINGLE, PLAIN),
        new Amplifier(Shape.HUGE_NUMBERS, Term.ASSIGN_SMALL, Carrier.SINGLE, INDEXED),
        new Amplifier(Shape.NESTED_LISTS, Term.SELECT_ELEMENT, Carrier.SINGLE, PLAIN));
  }

  @ParameterizedTest
  @MethodSource("floods")
  void survivesFloodOf(Amplifier request) throws Exception {
    load(request, CLIENTS);
    flood(CLIENTS, request.operation(), request::body);
  }

  /** Each scan holds its page until it times out, and there are more than the budget covers. */
  @Test
  void survivesFloodOfSlowFilters() throws Exception {
    Amplifier request = new Amplifier(Shape.NUMBERS, Term.CONTAINS, Carrier.SCAN, PLAIN);
    load(request, Amplifier.ITEMS);
    Duration elapsed = flood(6 * CLIENTS, request.operation(), request::body);
    if (Boolean.getBoolean("stillpoint.speed")) {
      assertTrue(elapsed.compareTo(MAX_WORK) <= 0, elapsed::toString);
    }
  }

  /** Each expression differs, so that a cache of syntax trees fills up. */
  @Test
  void survivesManyLongExpressions() throws Exception {
    String paths = join(60, ",", i -> "a" + i + ".b".repeat(30));
    String get =
        "{'Get':{'TableName':'plain','Key':{'k':{'N':'%d'}},'ProjectionExpression':'z%d,%s'}}";
    flood(
        2 * CLIENTS,
        "TransactGetItems",
        client ->
            "{'TransactItems':["
                + join(100, ",", i -> get.formatted(1_000 + i, 100 * client + i, paths))
                + "]}");
  }

  /** An error has the path of each violation, which begins with the table's name. */
  @Test
  void survivesInvalidRequestsUnderLongName() {
    String writes = join(20_000, ",", i -> "{'PutRequest':{}}");
    String body = "{'RequestItems':{'" + "x".repeat(3_000_000) + "':[" + writes + "]}}";
    String response = send(attacker, "BatchWriteItem", body);
    assertTrue(response.contains("ValidationException") && response.length() < 100_000);
  }

  @Test
  void survivesFloodOfVectorSearches() throws Exception {
    String vector = "[{'N':'1'}]";
    createTable(
        attacker,
        "vectors",
        index("keys", "KEYS_ONLY")
            + "],'VectorIndexes':[{'IndexName':'near','VectorAttribute':{'AttributeName':'e'},'Dimensions':1,'DistanceFunction':'COSINE','Projection':{'ProjectionType':'ALL'}}]");
    String item = "{'TableName':'vectors','Item':{'k':{'N':'%d'},'e':{'L':%s},'l':%s}}";
    for (int key = 0; key < 2; key++) {
      assertEquals(
          "{}",
          send(
              attacker, "PutItem", item.formatted(key, vector, Shape.NESTED_LISTS.value(320_000))));
    }
    String search =
        "{'TableName':'vectors','IndexName':'near','TopK':2,'ProjectionExpression':'e,l','SearchVector':"
            + vector
            + "}";
    flood(CLIENTS, "SearchVectors", client -> search);
  }

  /** Sends a request alone, checks what it has cost the server, and returns the response. */
  private static String measure(Amplifier request) {
    load(request, Amplifier.ITEMS);
    // As stored, numbers have no exponent, and so can be far longer than in the request.
    String key = "{'TableName':'" + request.table() + "','Key':{'k':{'N':'0'}}}";
    long input =
        (long) Amplifier.ITEMS * send(attacker, "GetItem", key).length() + request.body(0).length();
    Map<Long, Usage> before = usage();
    String response = send(attacker, request.operation(), request.body(0));
    long allocated = 0;
    long busiest = 0;
    for (Map.Entry<Long, Usage> thread : usage().entrySet()) {
      Usage earlier = before.getOrDefault(thread.getKey(), new Usage(0, 0));
      allocated += Math.max(0, thread.getValue().bytes() - earlier.bytes());
      busiest = Math.max(busiest, thread.getValue().cpuNanos() - earlier.cpuNanos());
    }
    String report =
        "%s: %d KB in, %d KB out, %d MB allocated, %d ms of one thread: %.150s"
            .formatted(
                request,
                input >> 10,
                response.length() >> 10,
                allocated >> 20,
                busiest / 1_000_000,
                response);
    System.out.println(report);
    assertTrue(
        allocated <= BASE_ALLOCATION + ALLOCATION_PER_BYTE * input * request.passes(), report);
    assertTrue(busiest <= MAX_WORK.toNanos(), report);
    // No error may quote a long name hundreds of times.
    assertTrue(response.length() <= input, report);
    return response;
  }

  private record Usage(long bytes, long cpuNanos) {}

  /**
   * Returns the totals of each of the server's threads, which other programs' load leaves alone.
   */
  private static Map<Long, Usage> usage() {
    long[] ids = serverThreads.getAllThreadIds();
    long[] bytes = serverThreads.getThreadAllocatedBytes(ids);
    long[] cpuNanos = serverThreads.getThreadCpuTime(ids);
    Map<Long, Usage> usage = new HashMap<>();
    for (int i = 0; i < ids.length; i++) {
      usage.put(ids[i], new Usage(bytes[i], cpuNanos[i]));
    }
    return usage;
  }

  private static void load(Amplifier request, int items) {
    for (int key = 0; key < items; key++) {
      assertEquals("{}", send(attacker, "PutItem", request.put(key)));
    }
  }

  /** Sends requests at once, and returns the time until the last response. */
  private static Duration flood(int clients, String operation, IntFunction<String> body)
      throws Exception {
    List<Callable<String>> calls =
        IntStream.range(0, clients)
            .mapToObj(body)
            .<Callable<String>>map(each -> () -> send(attacker, operation, each))
            .toList();
    long start = System.nanoTime();
    for (Future<String> response : THREADS.invokeAll(calls)) {
      System.out.printf("%s: %.150s%n", operation, response.get());
    }
    return Duration.ofNanos(System.nanoTime() - start);
  }

  /** The item is large enough to need each memory budget, and a thread for evaluation. */
  private static void useTable(AwsCredentialsIdentity key) {
    String table = "{'TableName':'plain',";
    Map<String, String> requests =
        Map.of(
            "PutItem",
                table
                    + "'Item':{'k':{'N':'1'},'g':{'N':'1'},'t':{'S':'%s'}}}"
                        .formatted("x".repeat(300_000)),
            "UpdateItem", table + "'Key':{'k':{'N':'1'}},'UpdateExpression':'REMOVE a'}",
            "GetItem", table + "'Key':{'k':{'N':'1'}},'ProjectionExpression':'g'}",
            "Query",
                table
                    + "'KeyConditionExpression':'k = :k','FilterExpression':'size(t) > g','ProjectionExpression':'g','ExpressionAttributeValues':{':k':{'N':'1'}}}");
    while (Wait.pause(Duration.ofMillis(200))) {
      requests.forEach((operation, body) -> {
        try {
          String response = send(key, operation, body);
          assertTrue(!response.contains("__type"), response);
        } catch (AssertionError e) {
          NEIGHBOR_FAILURES.add(operation + ": " + e.getMessage());
        }
      });
    }
  }

  private static String index(String name, String projection) {
    return "{'IndexName':'%s','KeySchema':[{'AttributeName':'g','KeyType':'HASH'}],'Projection':{'ProjectionType':'%s'}}"
        .formatted(name, projection);
  }

  private static void createTable(AwsCredentialsIdentity key, String name, String indexes) {
    String table = "{'TableName':'" + name + "'";
    send(key, "CreateTable", table + "," + SCHEMA + ",'GlobalSecondaryIndexes':[" + indexes + "}");
    Waits.until(
        name + " is active",
        () -> send(key, "DescribeTable", table + "}").contains("\"TableStatus\":\"ACTIVE\""));
  }

  private static String send(AwsCredentialsIdentity key, String operation, String body) {
    ApiRequest request = ApiRequest.of(server.endpoint(), "DynamoDB_20120810." + operation, body);
    return assertDoesNotThrow(() -> request.signed(key).send(), server::output);
  }

  private static AwsCredentialsIdentity createKey(String account) throws Exception {
    String output = server.command("key:create", "key" + account, "--json", "--account=" + account);
    JsonNode key = new ObjectMapper().readTree(output);
    return AwsCredentialsIdentity.create(
        key.get("accessKeyId").asText(), key.get("secretAccessKey").asText());
  }
}
