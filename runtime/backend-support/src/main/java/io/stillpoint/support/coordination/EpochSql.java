package io.stillpoint.support.coordination;

import io.stillpoint.api.coordination.Epoch;
import java.sql.SQLException;

/** The portable statements on the {@code recovery_epoch} table, which has one row. */
public final class EpochSql {
  private EpochSql() {}

  /** Returns the database's recovery epoch. */
  public static Epoch current(SqlSession session) throws SQLException {
    return session
        .find(
            "SELECT number, incarnation FROM recovery_epoch",
            row -> new Epoch(row.getLong(1), row.getString(2)))
        .orElseThrow();
  }
}
