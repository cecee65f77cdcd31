package io.stillpoint.sqlite.coordination;

import io.stillpoint.api.coordination.Epoch;
import io.stillpoint.sqlite.database.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;

/** Reads the recovery epoch, which is incremented each time the database is opened. */
final class SqliteEpoch {
  private SqliteEpoch() {}

  static Epoch current(Connection connection) throws SQLException {
    try (ResultSet row =
        connection.prepare("SELECT number, incarnation FROM recovery_epoch").executeQuery()) {
      row.next();
      return new Epoch(row.getLong(1), row.getString(2));
    }
  }
}
