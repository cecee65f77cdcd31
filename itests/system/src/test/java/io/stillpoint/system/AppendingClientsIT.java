package io.stillpoint.system;

import static io.stillpoint.system.TestTable.attribute;
import static io.stillpoint.system.TestTable.hash;
import static io.stillpoint.system.TestTable.n;
import static io.stillpoint.system.TestTable.s;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.fixtures.postgres.TestServer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndexUpdate;
import software.amazon.awssdk.services.dynamodb.model.IndexStatus;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;

/**
 * Runs the jobs that scan a live table while many clients append ascending keys, as to a log. Such
 * a scan ends only if it overtakes the writers.
 */
class AppendingClientsIT {
  private static final String TABLE = "log";
  private static final int WRITERS = 32;

  private final String database = TestServer.createDatabase();
  private final ExecutorService pool = Executors.newFixedThreadPool(WRITERS);
  private final AtomicInteger items = new AtomicInteger();
  private volatile boolean stopped;
  private FelixServer server;
  private DynamoDbClient sdk;
  private AdminClient admin;
  private TestTable table;
  private List<? extends Future<?>> writers;

  @BeforeEach
  void startWriting(@TempDir Path data) {
    server = PostgresServers.start(data, database);
    sdk = SharedServer.client(server.endpoint());
    admin = new AdminClient(server);
    table = TestTable.withSortKey(sdk, TABLE, ScalarAttributeType.N);
    writers = Stream.generate(() -> pool.submit(this::append)).limit(WRITERS).toList();
    Waits.until("the table has many pages", () -> items.get() > 2_000);
  }

  @AfterEach
  void stop() {
    stopped = true;
    pool.shutdownNow();
    sdk.close();
    server.close();
    TestServer.dropDatabase(database);
  }

  @Test
  @Tag("DDB-5")
  @Tag("OPS-12")
  void backfillsAndVerifies() throws Exception {
    addIndex();
    admin.shell("table:verify", TABLE, "--no-wait");
    await("job:list", "COMPLETED");
    stopAndExpectEveryItem("added");
  }

  @Test
  @Tag("RT-5")
  @Tag("slow")
  void swaps() throws Exception {
    admin.shell("swap:start", TABLE, "--to", "local");
    await("swap:status", "CUT_OVER");
    stopAndExpectEveryItem(null);
  }

  /** Scans an index, or the table if {@code index} is null. */
  private void stopAndExpectEveryItem(String index) throws Exception {
    stopped = true;
    for (Future<?> writer : writers) {
      writer.get();
    }
    assertEquals(
        items.get(),
        sdk.scanPaginator(scan -> scan.tableName(TABLE).indexName(index)).items().stream().count());
  }

  private void append() {
    while (!stopped) {
      int number = items.getAndIncrement();
      Waits.until("item " + number + " is written", () -> put(number));
    }
  }

  /** Returns false if the server has throttled the write. */
  private boolean put(int number) {
    try {
      table.put(Map.of("pk", s("log"), "sk", n(number), "owner", s("o")));
      return true;
    } catch (DynamoDbException e) {
      assertEquals(503, e.statusCode(), e::toString);
      return false;
    }
  }

  private void addIndex() {
    GlobalSecondaryIndexUpdate create =
        GlobalSecondaryIndexUpdate.builder()
            .create(index ->
                index.indexName("added").keySchema(hash("owner")).projection(TestTable.KEYS_ONLY))
            .build();
    sdk.updateTable(update ->
        update
            .tableName(TABLE)
            .attributeDefinitions(attribute("owner", ScalarAttributeType.S))
            .globalSecondaryIndexUpdates(create));
    table.await(t -> t.globalSecondaryIndexes().get(0).indexStatus() == IndexStatus.ACTIVE);
  }

  private void await(String command, String state) {
    Waits.until(
        () -> "the job is " + state + ": " + admin.shell(command),
        () -> admin.shell(command, "--json").contains(state));
  }
}
