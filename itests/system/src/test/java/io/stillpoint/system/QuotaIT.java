package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.kill.Workloads;
import io.stillpoint.tck.history.load.SdkClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.ProvisionedThroughputExceededException;
import software.amazon.awssdk.services.dynamodb.model.ThrottlingException;

/** Measures a table of 100 write units in real time, on one and two servers with PostgreSQL. */
@Tag("OPS-15")
class QuotaIT {
  private static final int THREADS = 8;

  @TempDir Path data;

  private final String database = TestServer.createDatabase();
  private final Map<String, List<String>> files =
      new HashMap<>(PostgresServers.homeConfig(database));

  @BeforeEach
  void enforceCapacity() {
    files.put("stillpoint.cfg", List.of("home=pg", "enforceCapacity=true", "burstSeconds=30"));
  }

  @AfterEach
  void dropDatabase() {
    TestServer.dropDatabase(database);
  }

  @Test
  void throttlesInBothBillingModes() throws Exception {
    try (FelixServer server = FelixServer.start(data, "pg", files);
        DynamoDbClient sdk = SdkClient.connect(server.endpoint(), Workloads.TIMEOUT, THREADS)) {
      createAndExhaustTable(sdk);
    }
  }

  @Test
  @Tag("slow")
  void holdsTableToItsCapacity() throws Exception {
    try (FelixServer a = FelixServer.start(data.resolve("a"), "pg", files);
        FelixServer b = FelixServer.start(data.resolve("b"), "pg", files);
        DynamoDbClient first = SdkClient.connect(a.endpoint(), Workloads.TIMEOUT, THREADS);
        DynamoDbClient second = SdkClient.connect(b.endpoint(), Workloads.TIMEOUT, THREADS);
        DynamoDbClient retrying =
            DynamoDbClient.builder()
                .endpointOverride(a.endpoint())
                .region(Region.US_EAST_1)
                .credentialsProvider(
                    StaticCredentialsProvider.create(AwsBasicCredentials.create("a", "b")))
                .build()) {
      createAndExhaustTable(first);
      assertEquals(100, rate(List.of(first)), 10, "one server");
      inParallel(thread -> {
        for (int i = 0; i < 60; i++) {
          put(retrying, thread, 1);
        }
        return 0;
      });
      System.out.println(new AdminClient(a).shell("top", "--limit", "3"));
      assertEquals(100, rate(List.of(first, second)), 20, "two servers");
      assertEquals(100, rate(List.of(second)), 20, "all load on one of two servers");
    }
  }

  private static void createAndExhaustTable(DynamoDbClient sdk) throws Exception {
    TestTable.withHashKey(sdk, "Limited");
    sdk.updateTable(table ->
        table.tableName("Limited").onDemandThroughput(max -> max.maxWriteRequestUnits(100L)));
    assertEquals(
        "TableWriteMaxOnDemandThroughputExceeded",
        assertThrows(ThrottlingException.class, () -> exhaust(sdk))
            .throttlingReasons()
            .get(0)
            .reason());
    Workloads.await(
        "the table is active",
        () ->
            sdk.describeTable(table -> table.tableName("Limited"))
                .table()
                .tableStatusAsString()
                .equals("ACTIVE"));
    sdk.updateTable(table ->
        table
            .tableName("Limited")
            .billingMode("PROVISIONED")
            .provisionedThroughput(
                units -> units.readCapacityUnits(100L).writeCapacityUnits(100L)));
    assertEquals(
        "TableWriteProvisionedThroughputExceeded",
        assertThrows(ProvisionedThroughputExceededException.class, () -> exhaust(sdk))
            .throttlingReasons()
            .get(0)
            .reason());
  }

  private static void exhaust(DynamoDbClient sdk) {
    for (int i = 0; i < 1000; i++) {
      put(sdk, 0, 50);
    }
  }

  private static void put(DynamoDbClient sdk, int key, int units) {
    sdk.putItem(put ->
        put.tableName("Limited")
            .item(
                TestTable.with(
                    TestTable.key(key + "-" + units), "v", TestTable.s("x".repeat(units * 1000)))));
  }

  /** Returns the units per second that clients get when they ask for several times the limit. */
  private static double rate(List<DynamoDbClient> clients) throws Exception {
    write(clients, 4);
    double rate = write(clients, 10) / 10.0;
    System.out.println(clients.size() + " server(s) under load: " + rate + " units per second");
    return rate;
  }

  private static int write(List<DynamoDbClient> clients, int seconds) throws Exception {
    long end = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
    return inParallel(thread -> {
      int units = 0;
      while (System.nanoTime() < end) {
        try {
          put(clients.get(thread % clients.size()), thread, 4);
          units += 4;
        } catch (ProvisionedThroughputExceededException e) {
          LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }
      }
      return units;
    });
  }

  private static int inParallel(IntUnaryOperator task) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    try {
      int sum = 0;
      for (Future<Integer> result :
          threads.invokeAll(
              IntStream.range(0, THREADS)
                  .<Callable<Integer>>mapToObj(thread -> () -> task.applyAsInt(thread))
                  .toList())) {
        sum += result.get();
      }
      return sum;
    } finally {
      threads.shutdownNow();
    }
  }
}
