package io.stillpoint.postgres.catalog;

import io.stillpoint.postgres.database.Session;
import java.sql.SQLException;

/**
 * Names a database session for operators, such as {@code pid 7 pg_dump from 10.0.0.2}. A lock's
 * holder and a snapshot get their names from one expression, because the engine compares the two.
 */
public final class SessionNames {
  /** Names the row {@code a} of {@code pg_stat_activity}, without what this role cannot see. */
  private static final String NAME =
      "concat_ws(' ', 'pid', %s, coalesce(nullif(a.application_name, ''),"
          + " nullif(a.backend_type, 'client backend')), 'from ' || host(a.client_addr))";

  /** Names the holder of the row {@code l} of {@code pg_locks}, joined to {@code a}. */
  static final String LOCK_HOLDER =
      "CASE WHEN l.pid IS NULL THEN 'a prepared transaction' ELSE "
          + NAME.formatted("l.pid")
          + " END";

  private SessionNames() {}

  /**
   * Asks the database for a session's name. The driver's own process ID may be that of a pooler.
   */
  public static String of(Session session) throws SQLException {
    String sql =
        "SELECT "
            + NAME.formatted("a.pid")
            + " FROM pg_stat_activity a WHERE a.pid = pg_backend_pid()";
    return session.find(sql, row -> row.getString(1)).orElseThrow();
  }
}
