package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.stillpoint.fixtures.postgres.ReplicatedPair;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Does to PostgreSQL what its administrators do, while one server is under load. The server must
 * recover after each case, and the history of all cases is checked at the end.
 */
@Tag("HA-3")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AdministrationIT {
  private static final String END_SESSIONS =
      "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'app'";

  private Path folder;
  private ReplicatedPair pair;
  private LoadedServer server;
  private String items;

  @BeforeAll
  void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path temporary) throws Exception {
    folder = temporary;
    pair = ReplicatedPair.startSynchronous();
    for (String sql : LoadedServer.SETUP) {
      pair.primary().query(sql);
    }
    server = new LoadedServer(folder, pair.primary().port());
    server.startLoad();
    String id =
        server
            .steps
            .retry(
                "the table is described",
                () -> server.sdk.describeTable(d -> d.tableName(LoadedServer.TABLE)))
            .table()
            .tableId();
    items = "t_" + id.replace("-", "") + "_items";
  }

  @AfterEach
  void awaitRecovery() throws Exception {
    server.awaitProgress();
  }

  @AfterAll
  void checkHistoryAndStop() throws Exception {
    try {
      server.finishAndCheckChangeLog();
      server.process.awaitOutput("health:check", "main: SERVING");
    } finally {
      if (server != null) {
        server.close();
      }
      pair.close();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "VACUUM FULL",
        "REINDEX SCHEMA CONCURRENTLY stillpoint",
        "CLUSTER stillpoint.ITEMS USING ITEMS_pkey"
      })
  void survivesRewrite(String command) throws Exception {
    Workloads.await(
        command,
        () -> {
          try (Connection admin = pair.primary().connect("tables");
              Statement statement = admin.createStatement()) {
            statement.execute(command.replace("ITEMS", items));
            return true;
          } catch (SQLException e) {
            assertEquals("40P01", e.getSQLState(), () -> "only a deadlock may end it: " + e);
            return false;
          }
        });
  }

  /** The rewrite of a large table holds this lock for long. */
  @Test
  @Tag("slow")
  void namesSessionThatLocksTable() throws Exception {
    try (Connection admin = pair.primary().connect("tables");
        Statement statement = admin.createStatement()) {
      statement.execute("SET application_name = 'nightly-rewrite'");
      statement.execute("BEGIN; LOCK TABLE stillpoint." + items);

      server.awaitRefusedWrite();
      server.awaitReport("nightly-rewrite");
    }
  }

  @Test
  void namesExhaustedConnections() throws Exception {
    List<Connection> taken = new ArrayList<>();
    try (Connection admin = pair.primary().connect("postgres");
        Statement statement = admin.createStatement()) {
      // Superusers also fill the reserved slots, so the server cannot regain those that it loses.
      Workloads.await(
          "the server has no session",
          () -> {
            takeFreeConnections(taken);
            return !statement.executeQuery(END_SESSIONS).next();
          });
      takeFreeConnections(taken);

      server.awaitRefusedWrite();
      server.awaitReport("max_connections");
    } finally {
      for (Connection connection : taken) {
        connection.close();
      }
    }
  }

  private void takeFreeConnections(List<Connection> taken) {
    try {
      while (true) {
        taken.add(pair.primary().connect("postgres"));
      }
    } catch (SQLException e) {
      assertEquals("53300", e.getSQLState(), e::toString);
    }
  }

  @Test
  void namesLostStandbyAndServesReads() throws Exception {
    pair.standby().stop();
    try {
      server.awaitReport("commits are waiting for a synchronous standby");
      server.awaitRefusedWrite();
      assertFalse(server.steps.scan(server.sdk, LoadedServer.TABLE).isEmpty());
    } finally {
      pair.standby().start();
    }
  }

  @Test
  @Tag("slow")
  void serverThatStartsWithoutStandbyNamesItAndJoinsLater() throws Exception {
    Path etc = Files.createDirectories(folder.resolve("late/etc"));
    for (var file :
        LoadedServer.configuration(pair.primary().port(), "tables", folder.resolve("store"))
            .entrySet()) {
      Files.write(etc.resolve(file.getKey()), file.getValue());
    }
    pair.standby().stop();
    try (ServerProcess late =
        ServerProcess.startUntil(etc.getParent(), "synchronous standby", "--start-timeout=600")) {
      late.awaitOutput("health:check", "synchronous standby");
      assertFalse(server.steps.scan(server.sdk, LoadedServer.TABLE).isEmpty());

      pair.standby().start();
      late.awaitServing("main");
      late.stop();
    }
  }

  /** A session keeps the default with which it began, also after the administrator has reset it. */
  @Test
  void namesReadOnlyMode() throws Exception {
    pair.primary().query("ALTER DATABASE tables SET default_transaction_read_only = on");
    try {
      pair.primary().query(END_SESSIONS);

      server.awaitRefusedWrite();
      server.awaitReport("it is read-only");
    } finally {
      pair.primary().query("ALTER DATABASE tables RESET default_transaction_read_only");
    }
  }
}
