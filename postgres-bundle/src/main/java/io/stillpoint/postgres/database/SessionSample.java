package io.stillpoint.postgres.database;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What Stillpoint's sessions in one database are doing at one moment.
 *
 * @param login the login role that took the sample
 * @param sessions this instance's sessions, of any server, that are not known to be idle
 */
record SessionSample(Replication replication, String login, List<Activity> sessions) {
  enum State {
    /** Belongs to a login whose sessions this one cannot see or end. */
    OUT_OF_REACH,
    /** {@code track_activities} is off. */
    UNTRACKED,
    /** Works, or waits for a lock or a standby. */
    WORKING,
    AWAITING_SERVER
  }

  /**
   * One session.
   *
   * @param transaction the transaction's ID; null unless it writes
   * @param age the time since its latest statement began or ended
   */
  record Activity(
      int pid,
      String role,
      @Nullable String transaction,
      State state,
      Duration age,
      boolean awaitsLock) {
    boolean isSilentFor(Duration time) {
      return state == State.AWAITING_SERVER && age.compareTo(time) > 0;
    }
  }

  /**
   * Drops an owner role first, because only the login role can see what its sessions wait for. A
   * concurrent index build does not show a stall, because it commits long after its statement
   * began.
   */
  private static final String SELECT =
      """
      WITH sessions AS (SELECT * FROM pg_stat_activity
        WHERE (SELECT set_config('role', 'none', true)) IS NOT NULL AND datname = current_database()
        AND usename IS NOT NULL AND state IS DISTINCT FROM 'idle')
      SELECT replication, session_user AS login, pid, usename, backend_xid::text,
        CASE WHEN NOT (pg_has_role(session_user, usesysid, 'USAGE')
            OR pg_has_role(session_user, 'pg_read_all_stats', 'USAGE')
              AND pg_has_role(session_user, 'pg_signal_backend', 'USAGE')) THEN 'OUT_OF_REACH'
          WHEN state = 'disabled' THEN 'UNTRACKED'
          WHEN wait_event_type = 'Client' THEN 'AWAITING_SERVER' ELSE 'WORKING' END AS state,
        (1000 * extract(epoch FROM now() - state_change))::bigint AS age,
        wait_event_type = 'Lock' AS awaits_lock
      FROM (SELECT CASE WHEN current_setting('synchronous_standby_names') = '' THEN 'ASYNCHRONOUS'
        WHEN EXISTS (SELECT FROM sessions WHERE wait_event = 'SyncRep'
          AND application_name LIKE 'stillpoint %'
          AND query_start < now() - interval '3 s' AND query NOT LIKE '% CONCURRENTLY %')
        THEN 'STALLED' ELSE 'SYNCHRONOUS' END AS replication) r
      LEFT JOIN sessions ON application_name = current_setting('application_name')\
      """;

  /** Asks the database, on a connection in auto-commit mode. */
  static SessionSample take(Connection connection) throws SQLException {
    try (PreparedStatement select = connection.prepareStatement(SELECT);
        ResultSet row = select.executeQuery()) {
      row.next();
      Replication replication = Replication.valueOf(row.getString("replication"));
      String login = row.getString("login");
      List<Activity> sessions = new ArrayList<>();
      do {
        if (row.getObject("pid") != null) {
          sessions.add(readActivity(row));
        }
      } while (row.next());
      return new SessionSample(replication, login, sessions);
    }
  }

  private static Activity readActivity(ResultSet row) throws SQLException {
    return new Activity(
        row.getInt("pid"),
        row.getString("usename"),
        row.getString("backend_xid"),
        State.valueOf(row.getString("state")),
        Duration.ofMillis(row.getLong("age")),
        row.getBoolean("awaits_lock"));
  }
}
