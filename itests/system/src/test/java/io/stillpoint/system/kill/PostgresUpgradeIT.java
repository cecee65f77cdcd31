package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.system.StreamConsumer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;

/**
 * Follows the administrators' guide from PostgreSQL 17 to 18, while the server and its load keep
 * running.
 */
@Tag("interop")
@Tag("HA-3")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PostgresUpgradeIT {
  private static final String TABLE = LoadedServer.TABLE;

  private Path folder;
  private InstalledPostgres old;
  private InstalledPostgres upgraded;
  private LoadedServer server;
  private StreamConsumer consumer;
  private String earlierBackup;
  private Set<Map<String, AttributeValue>> backedUp;
  private Instant earlierTime;

  @BeforeAll
  void upgradeUnderLoad(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path temporary)
      throws Exception {
    folder = temporary;
    old = new InstalledPostgres(17, folder.resolve("17"), ServerProcess.freePort());
    upgraded = new InstalledPostgres(18, folder.resolve("18"), old.port);
    old.startAndSetUp();
    server = new LoadedServer(folder, old.port);
    server.startLoad();
    earlierTime = Instant.now();
    backedUp = server.steps.backUpAndRestore(server.sdk, TABLE, () -> {});
    earlierBackup = server.sdk.listBackups().backupSummaries().get(0).backupArn();
    consumer = new StreamConsumer(server.sdk, TABLE);
    server.steps.retryUntil("the stream has records", () -> !consumer.poll().isEmpty());

    old.run("pg_ctl", "stop", "--mode=fast");
    upgraded.run(
        "pg_upgrade",
        "--old-bindir=" + old.bin,
        "--old-datadir=" + old.data,
        "--new-datadir=" + upgraded.data,
        "--link");
    upgraded.start();
    upgraded.run("vacuumdb", "--all", "--analyze-only");

    server.awaitProgress();
    server.finishAndCheck();
  }

  @AfterAll
  void stop() throws Exception {
    for (AutoCloseable started : new AutoCloseable[] {consumer, server, upgraded, old}) {
      if (started != null) {
        started.close();
      }
    }
  }

  @Test
  void continuesStreamAndArchive() throws Exception {
    server.steps.assertStreamAndRestoreMatch(server.sdk, TABLE, Instant.now(), consumer);
  }

  @Test
  void restoresEarlierBackup() throws Exception {
    server.sdk.restoreTableFromBackup(r -> r.backupArn(earlierBackup).targetTableName("backup"));

    assertEquals(backedUp, scanOnceActive("backup"));
  }

  @Test
  void restoresEarlierTime() throws Exception {
    server.steps.awaitRestorable(server.sdk, TABLE, earlierTime);
    server.sdk.restoreTableToPointInTime(
        r -> r.sourceTableName(TABLE).targetTableName("earlier").restoreDateTime(earlierTime));

    Transfers.assertBalanced(scanOnceActive("earlier"));
  }

  @Test
  void takesNewBackup() throws Exception {
    assertEquals(
        server.steps.scan(server.sdk, TABLE),
        server.steps.backUpAndRestore(server.sdk, TABLE, () -> {}));
  }

  /** After the start of a new timeline, health would warn until an operator has run recover. */
  @Test
  void staysOnItsTimeline() throws Exception {
    server.process.awaitHealthy();
  }

  @Test
  void admitsNewServer() throws Exception {
    var files = LoadedServer.configuration(upgraded.port, "tables", folder.resolve("store"));
    try (ServerProcess added = ServerProcess.start(folder.resolve("added"), files);
        DynamoDbClient sdk = Workloads.connect(added)) {
      Transfers.assertBalanced(server.steps.scan(sdk, TABLE));
      added.stop();
    }
  }

  private Set<Map<String, AttributeValue>> scanOnceActive(String table) throws Exception {
    OnlineIndex.awaitTable(server.process, table, t -> t.tableStatus() == TableStatus.ACTIVE);
    return server.steps.scan(server.sdk, table);
  }
}
