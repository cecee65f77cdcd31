package io.stillpoint.system.dynamics;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.kill.ServerProcess;
import io.stillpoint.system.kill.Workloads;
import io.stillpoint.tck.history.load.SdkClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** Tests what an operator sees of snapshots on a PostgreSQL instance with one slot. */
@Tag("ci")
class SnapshotOperatorIT {
  private static final String TABLE = SnapshotTour.TABLE;

  private final String database = TestServer.createDatabase();
  private ServerProcess server;
  private DynamoDbClient sdk;
  private SnapshotTour tour;

  @BeforeEach
  void start(@TempDir Path data) throws Exception {
    server = ServerProcess.start(data);
    server.command(
        "instance:add",
        "pg",
        "--backend",
        "postgres",
        "port=" + TestServer.port(),
        "database=" + database,
        "user=postgres",
        "slots=1");
    sdk = SdkClient.connect(server.endpoint(), Workloads.TIMEOUT, 4);
    tour = new SnapshotTour(server, sdk);
  }

  @AfterEach
  void stop() {
    server.close();
    sdk.close();
    TestServer.dropDatabase(database);
  }

  @Test
  @Tag("OPS-10")
  void auditsExportThatTourClosesAsCanceled() throws Exception {
    tour.run();
    String audit = Files.readString(server.data().resolve("log/audit.log"));
    assertTrue(audit.contains("\"result\":\"canceled\""), audit);
    assertFalse(audit.contains("\"result\":\"failed\""), audit);
  }

  @Test
  @Tag("DROP-9")
  void showsOneRowPerHolder() throws Exception {
    tour.load();
    for (int i = 0; i < 2; i++) {
      tour.startExport("--discard", 1);
    }
    try (Connection dump = TestServer.connect(database);
        Statement statement = dump.createStatement()) {
      dump.setClientInfo("ApplicationName", "pg_dump");
      dump.setAutoCommit(false);
      statement.execute(
          "DO $$ BEGIN EXECUTE (SELECT 'LOCK ' || string_agg('stillpoint.' || tablename, ',')"
              + " || ' IN ACCESS SHARE MODE' FROM pg_tables WHERE schemaname = 'stillpoint'); END $$");
      sdk.deleteTable(delete -> delete.tableName(TABLE));
      Workloads.await("three sessions block the drop", () -> tour.holders().size() == 3);
      assertLinesMatch(
          List.of(
              ".*Z +1  export .* on 4 objects",
              ".*Z +2  export .* on 4 objects",
              ".*Z +pid \\d+ pg_dump from 127.0.0.1 .* on 4 objects"),
          server
              .command("poller:status")
              .lines()
              .filter(row -> row.contains("AccessShareLock"))
              .toList());
    }
  }

  @Test
  @Tag("SNAP-8")
  void oneSlotQueuesJobsButNotSnapshots() throws Exception {
    tour.load();
    server.command("table:verify", TABLE, "--rate", "1", "--no-wait");
    awaitInfo("slots: +0 of 1.*Holds a slot: +verification");
    server.command("backup:create", TABLE, "--name", "first");
    server.command("setting:set", "place.Copy=pg");
    server.command("backup:restore", "first", "Copy", "--no-wait");
    awaitInfo("permits: +5 of 5.*Waits for a slot: +restore of Copy");
  }

  private void awaitInfo(String regex) throws Exception {
    Workloads.await(
        regex, () -> server.command("instance:info", "pg").matches("(?s).*" + regex + ".*"));
  }
}
