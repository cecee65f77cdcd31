package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.fixtures.cassandra.CassandraTestServer;
import io.stillpoint.fixtures.mongodb.MongoTestServer;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.CassandraServers;
import io.stillpoint.system.MongoServers;
import io.stillpoint.system.PostgresServers;
import io.stillpoint.system.SharedServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.WriteRequest;

/**
 * Starts a server with four instances, and moves and restores a table into Cassandra, while busy
 * loops compete for the processors. The property {@code stillpoint.busyLoops} sets their number.
 */
@Tag("bulkheads")
@Tag("RT-5")
@Tag("BKP-5")
class BusyMachineIT {
  private static final int BUSY_LOOPS =
      Integer.getInteger("stillpoint.busyLoops", 2 * Runtime.getRuntime().availableProcessors());
  private static final int ITEMS = 2_000;
  private static final int BATCH = 25;

  /** Ends the test and its busy loops, whatever else happens. */
  private final Deadline end = Deadline.after(Duration.ofMinutes(20));

  private final String postgres = TestServer.createDatabase();
  private final String mongo = MongoTestServer.createDatabase();
  private final String keyspace = CassandraTestServer.newKeyspace();
  private final List<Thread> loops = new ArrayList<>();
  private volatile boolean stopped;

  @AfterEach
  void stop() throws InterruptedException {
    stopped = true;
    for (Thread loop : loops) {
      loop.join();
    }
    TestServer.dropDatabase(postgres);
    MongoTestServer.dropDatabase(mongo);
    CassandraTestServer.releaseKeyspace(keyspace);
  }

  /** The loops are threads, so they cannot outlive a test process that is killed. */
  private void startBusyLoops() {
    for (int i = 0; i < BUSY_LOOPS; i++) {
      Thread loop =
          new Thread(
              () -> {
                while (!stopped && !end.hasPassed()) {
                  // Only use the processor.
                }
              },
              "busy-loop");
      loop.setDaemon(true);
      loop.start();
      loops.add(loop);
    }
  }

  @Test
  void startsAndSwapsAndRestoresIntoCassandra(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path data)
      throws Exception {
    Map<String, List<String>> files = CassandraServers.config(keyspace, "local");
    files.putAll(MongoServers.config(MongoTestServer.uri(), mongo, "local"));
    files.putAll(PostgresServers.homeConfig(postgres));
    files.put("stillpoint.cfg", List.of("default=local", "place.Restored=ring"));
    startBusyLoops();
    try (ServerProcess server = ServerProcess.start(data, files);
        DynamoDbClient sdk = SharedServer.client(server.endpoint())) {
      await(
          server,
          "the four instances",
          () ->
              server.shell("backend:list").lines().filter(row -> row.contains("SERVING")).count()
                  == 4);
      createTable(server, sdk);

      server.command("swap:start", "Music", "--to", "ring");
      await(server, "the swap", () -> server.shell("swap:status").contains("cut over from local"));
      assertHoldsItemsOnCassandra(server, sdk, "Music");

      String backup =
          sdk.createBackup(r -> r.tableName("Music").backupName("busy"))
              .backupDetails()
              .backupArn();
      await(
          server,
          "the backup",
          () ->
              sdk.describeBackup(r -> r.backupArn(backup))
                  .backupDescription()
                  .backupDetails()
                  .backupStatusAsString()
                  .equals("AVAILABLE"));
      sdk.restoreTableFromBackup(r -> r.backupArn(backup).targetTableName("Restored"));
      await(server, "the restore", () -> isActive(sdk, "Restored"));
      assertHoldsItemsOnCassandra(server, sdk, "Restored");
      assertTrue(server.shell("health:check").contains("No job is stalled"));
    }
  }

  private void createTable(ServerProcess server, DynamoDbClient sdk) throws Exception {
    sdk.createTable(r ->
        r.tableName("Music")
            .billingMode("PAY_PER_REQUEST")
            .keySchema(KeySchemaElement.builder().attributeName("k").keyType("HASH").build())
            .attributeDefinitions(
                AttributeDefinition.builder().attributeName("k").attributeType("S").build()));
    await(server, "the table's creation", () -> isActive(sdk, "Music"));
    for (int from = 0; from < ITEMS; from += BATCH) {
      Map<String, List<WriteRequest>> remaining =
          Map.of(
              "Music",
              IntStream.range(from, from + BATCH)
                  .mapToObj(n -> WriteRequest.builder().putRequest(p -> p.item(item(n))).build())
                  .toList());
      while (!remaining.isEmpty()) {
        Map<String, List<WriteRequest>> batch = remaining;
        remaining = sdk.batchWriteItem(r -> r.requestItems(batch)).unprocessedItems();
      }
    }
  }

  private static Map<String, AttributeValue> item(int n) {
    return Map.of("k", fromS("key" + n), "v", fromS("value" + n));
  }

  private static boolean isActive(DynamoDbClient sdk, String table) {
    return sdk.describeTable(r -> r.tableName(table))
        .table()
        .tableStatusAsString()
        .equals("ACTIVE");
  }

  private static void assertHoldsItemsOnCassandra(
      ServerProcess server, DynamoDbClient sdk, String table) throws Exception {
    String tables = server.command("table:list");
    assertTrue(
        tables.lines().anyMatch(row -> row.matches(".*\\b" + table + " .*\\bring\\b.*")), tables);
    assertEquals(
        IntStream.range(0, ITEMS).mapToObj(BusyMachineIT::item).collect(Collectors.toSet()),
        Set.copyOf(
            sdk
                .scanPaginator(r -> r.tableName(table).consistentRead(true).limit(100))
                .items()
                .stream()
                .toList()));
  }

  private void await(ServerProcess server, String what, Callable<Boolean> done) throws Exception {
    long start = System.nanoTime();
    while (!done.call()) {
      if (end.hasPassed()) {
        throw new AssertionError(
            "timed out waiting for "
                + what
                + "\n"
                + server.shell("swap:status")
                + server.shell("job:list")
                + server.output());
      }
      LockSupport.parkNanos(Duration.ofSeconds(2).toNanos());
    }
    System.out.println(
        "Waited " + Duration.ofNanos(System.nanoTime() - start).toSeconds() + " s for " + what);
  }
}
