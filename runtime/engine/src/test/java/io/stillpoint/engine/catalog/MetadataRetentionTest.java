package io.stillpoint.engine.catalog;

import static io.stillpoint.engine.job.transfer.TableData.defaultDeadline;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.Intent;
import io.stillpoint.api.coordination.Intents;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.TestAddresses;
import io.stillpoint.support.coordination.Retention;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Properties;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.JDBC;

/** Tests that both metadata stores delete old completed intents and ledger rows. */
@Tag("COORD-3")
class MetadataRetentionTest {
  private static final String NUMBERS =
      "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < "
          + (Retention.KEPT_ROWS + 500)
          + ") ";

  @Test
  void boundsHistoryOnSqlite(@TempDir Path folder) throws SQLException {
    Path file = folder.resolve("home.db");
    assertBounded(
        () -> TestBackend.inFile(file),
        () -> new JDBC().connect("jdbc:sqlite:" + file, new Properties()),
        "");
  }

  @Test
  void boundsHistoryOnPostgres() throws SQLException {
    String database = TestServer.createDatabase();
    try {
      assertBounded(
          () -> TestBackend.onPostgres(TestAddresses.of(database), null),
          () -> TestServer.connect(database),
          "stillpoint.");
    } finally {
      TestServer.dropDatabase(database);
    }
  }

  private interface Connector {
    Connection open() throws SQLException;
  }

  private static void assertBounded(
      Supplier<TestBackend> backend, Connector connector, String schema) throws SQLException {
    try (TestBackend home = backend.get()) {
      home.coordination().intents().begin("oldest", "a", "kind", Bytes.EMPTY, defaultDeadline());
    }
    try (Connection connection = connector.open();
        Statement sql = connection.createStatement()) {
      sql.execute(
          NUMBERS
              + "INSERT INTO "
              + schema
              + "intents (key, scope, kind, payload, active, result)"
              + " SELECT 'k' || i, scope, kind, payload, false, result FROM n, "
              + schema
              + "intents");
      sql.execute(
          NUMBERS
              + "INSERT INTO "
              + schema
              + "revision_ledger (collection, key, action) SELECT 'c', 'k', 'update' FROM n");
    }
    try (TestBackend home = backend.get()) {
      Intents intents = home.coordination().intents();
      intents.begin("latest", "b", "kind", Bytes.EMPTY, defaultDeadline());
      intents.complete("latest", Bytes.EMPTY, defaultDeadline());
      assertEquals(
          List.of("oldest"), intents.active(defaultDeadline()).stream().map(Intent::key).toList());
      for (int i = 0; i < Retention.LEDGER_PURGE_INTERVAL; i++) {
        home.coordination().keyValues().create("c", "k" + i, Bytes.EMPTY, defaultDeadline());
      }
    }
    try (Connection connection = connector.open();
        Statement sql = connection.createStatement();
        ResultSet counts =
            sql.executeQuery(
                "SELECT count(*), (SELECT count(*) FROM "
                    + schema
                    + "intents WHERE NOT active) FROM "
                    + schema
                    + "revision_ledger")) {
      counts.next();
      assertEquals(Retention.KEPT_ROWS, counts.getInt(1));
      assertEquals(Retention.KEPT_ROWS, counts.getInt(2));
    }
  }
}
