package io.stillpoint.sqlite.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.ResultSet;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;

/** Tests reuse of cached statements, which the driver silently closes after a failure. */
class ConnectionTest {
  @Test
  void rollsBackAfterFailedRollback() throws SQLException {
    try (Connection connection = Connection.openWriter(null)) {
      assertFalse(connection.rollback());
      connection.execute("BEGIN");
      assertTrue(connection.rollback());
      connection.execute("BEGIN");
      assertTrue(connection.rollback());
    }
  }

  @Test
  void rerunsInterruptedStatement() throws SQLException {
    try (Connection connection = Connection.openWriter(null)) {
      String sql =
          "WITH RECURSIVE n(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM n WHERE x < 100000)"
              + " SELECT count(*) FROM n";
      connection.setProgressHandler(() -> false);
      assertThrows(SQLException.class, () -> connection.prepare(sql).executeQuery());
      connection.setProgressHandler(() -> true);
      try (ResultSet rows = connection.prepare(sql).executeQuery()) {
        assertEquals(100_000, rows.getInt(1));
      }
    }
  }
}
