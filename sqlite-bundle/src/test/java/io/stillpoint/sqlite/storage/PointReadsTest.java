package io.stillpoint.sqlite.storage;

import static io.stillpoint.sqlite.SqliteFixture.inSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.sqlite.database.Connection;
import io.stillpoint.sqlite.database.Database;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the cleanup of read transactions. */
@Tag("DDB-11")
class PointReadsTest {
  @TempDir Path folder;

  @Test
  void interruptedRollbackLeavesNoTransaction() throws Exception {
    Database database = Database.open("t", folder.resolve("t.db"), 1, reason -> {});
    try {
      assertThrows(
          TransientException.class, () -> database.read(this::interruptRollback, inSeconds(10)));
      long one =
          database.read(
              connection -> {
                connection.execute("BEGIN");
                connection.execute("ROLLBACK");
                return connection.queryLong("SELECT 1");
              },
              inSeconds(10));
      assertEquals(1, one);
    } finally {
      assertTrue(database.shutDown("the test ended"), "all calls must return");
      database.close(saving -> {});
    }
  }

  /**
   * An interrupt stays in effect while any statement is active, so the open result set makes it hit
   * the ROLLBACK.
   */
  private long interruptRollback(Connection connection) throws SQLException {
    try (ResultSet rows = connection.prepare("SELECT name FROM sqlite_schema").executeQuery()) {
      return new PointReads(null)
          .withRevisionCheck(
              connection,
              List.of(),
              () -> {
                assertTrue(rows.next());
                connection.interrupt();
                return 1L;
              });
    }
  }
}
