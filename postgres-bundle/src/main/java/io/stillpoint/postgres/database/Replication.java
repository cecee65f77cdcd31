package io.stillpoint.postgres.database;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Whether commits wait for a synchronous standby, and whether it answers.
 *
 * <p>A commit waits until the standby returns, even after its client has gone. Further commits
 * would each occupy another session, so nothing is written while replication is stalled. The
 * evidence is the waiting commit, because PostgreSQL lists a frozen standby as connected for a
 * minute.
 */
enum Replication {
  ASYNCHRONOUS,
  SYNCHRONOUS,
  STALLED;

  static final String STALL_AND_REMEDY =
      "commits are waiting for a synchronous standby; start the standby, or change synchronous_standby_names";

  /**
   * Only the login role can see what its sessions wait for. A concurrent index build is left out,
   * because it commits long after its statement began.
   */
  private static final String SELECT =
      """
      SELECT set_config('role', 'none', true);
      SELECT CASE WHEN current_setting('synchronous_standby_names') = '' THEN 'ASYNCHRONOUS'
        WHEN EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep'
          AND datname = current_database() AND application_name LIKE 'stillpoint %'
          AND query_start < now() - interval '3 s' AND query NOT LIKE '% CONCURRENTLY %')
        THEN 'STALLED' ELSE 'SYNCHRONOUS' END""";

  /** Asks the database, on a connection in auto-commit mode. */
  static Replication read(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(SELECT);
      statement.getMoreResults();
      try (ResultSet row = statement.getResultSet()) {
        row.next();
        return valueOf(row.getString(1));
      }
    }
  }

  /** Keeps a connecting server from adding its own commit to those that wait. */
  void requireNotStalled(Address address) throws DatabaseException {
    if (this == STALLED) {
      throw SqlErrors.cannotOpen(address, STALL_AND_REMEDY, null);
    }
  }
}
