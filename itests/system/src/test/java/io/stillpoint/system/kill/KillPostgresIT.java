package io.stillpoint.system.kill;

import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.PostgresServers;
import io.stillpoint.tck.history.History;
import io.stillpoint.tck.history.check.Dump;
import io.stillpoint.tck.history.check.HistoryChecker;
import io.stillpoint.tck.history.check.TableModel;
import io.stillpoint.tck.history.load.SdkTable;
import io.stillpoint.tck.history.load.Workload;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * Kills the server, terminates its sessions or crashes PostgreSQL under load. Acknowledged writes
 * must survive, indexes must match their table, and the server must reconnect without help.
 *
 * <p>The crash test detected a manually injected acknowledgment of an unknown outcome.
 */
@Tag("DDB-5")
@Tag("DDB-12")
class KillPostgresIT {
  private final long seed = Workloads.seed("KillPostgresIT");
  private final Random random = new Random(seed);
  private final String database = TestServer.createDatabase();

  @AfterEach
  void dropDatabase() {
    TestServer.dropDatabase(database);
  }

  private interface Fault {
    void inject(ServerProcess server) throws Exception;
  }

  private void assertNothingLost(Path data, Fault fault) throws Exception {
    try (ServerProcess server = ServerProcess.start(data, PostgresServers.homeConfig(database));
        DynamoDbClient sdk = Workloads.connect(server)) {
      TableModel table = SdkTable.create(sdk, "load", Duration.ofSeconds(20));
      History history = new History("kill");
      try (Workload load = Workloads.start(sdk, table, history, seed)) {
        for (int i = 0; i < Workloads.KILLS; i++) {
          Workloads.awaitStarted(load, load.started() + 300 + random.nextInt(1500));
          fault.inject(server);
        }
        Workloads.awaitStarted(load, load.started() + 300);
        load.stop();
        load.await(Workloads.TIMEOUT);
      }
      Dump dump = Workloads.dump(server, table);
      new HistoryChecker().check(history.entries(), List.of(dump)).assertAccepted();
    }
  }

  @Test
  @Tag("kills")
  @Tag("slow")
  void writesSurviveServerKill(@TempDir Path data) throws Exception {
    assertNothingLost(
        data,
        server -> {
          server.kill();
          server.start();
        });
  }

  @Test
  @Tag("kills")
  @Tag("slow")
  void writesSurviveSessionTermination(@TempDir Path data) throws Exception {
    assertNothingLost(
        data,
        server ->
            TestServer.execute(
                "postgres",
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '"
                    + database
                    + "'"));
  }

  /**
   * When one of its processes is killed, PostgreSQL terminates the others and runs crash recovery.
   */
  @Test
  @Tag("kills")
  void writesSurviveDatabaseCrash(@TempDir Path data) throws Exception {
    assertNothingLost(
        data,
        server -> {
          ProcessHandle.of(sessionPid()).orElseThrow().destroyForcibly();
          Workloads.await("the database has recovered", this::isUp);
        });
  }

  /** Returns the PostgreSQL process ID of one of the server's sessions. */
  private long sessionPid() throws SQLException {
    try (Connection connection = TestServer.connect("postgres");
        Statement statement = connection.createStatement();
        ResultSet rows =
            statement.executeQuery(
                "SELECT pid FROM pg_stat_activity WHERE datname = '" + database + "' LIMIT 1")) {
      rows.next();
      return rows.getLong(1);
    }
  }

  private boolean isUp() {
    try (Connection connection = TestServer.connect(database)) {
      return connection.isValid(1);
    } catch (SQLException e) {
      return false;
    }
  }
}
