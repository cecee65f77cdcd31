package io.stillpoint.postgres.database;

import io.stillpoint.api.storage.Deadline;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends this instance's sessions, of any server, whose {@link SessionLease} has expired in the
 * middle of a request. PostgreSQL's idle timers do not run while it waits for the rest of a
 * pipeline or of a COPY, or for room to send a result. A session that works, or waits for a lock or
 * a standby, is left alone.
 *
 * <p>One thread at a time may call {@link #endExpired}. Any thread may read the warnings.
 */
final class StalledSessions {
  private static final Logger LOG = LoggerFactory.getLogger(StalledSessions.class);

  /** The first condition drops an owner role for this statement: sessions belong to login roles. */
  private static final String FROM_SESSIONS =
      " FROM pg_stat_activity WHERE (SELECT set_config('role', 'none', true)) IS NOT NULL"
          + " AND datname = current_database() AND usename IS NOT NULL"
          + " AND application_name = current_setting('application_name')"
          + " AND state IS DISTINCT FROM 'idle'";

  /** Computes a {@link State}. Its parameter is the lease in milliseconds. */
  private static final String STATE =
      """
      CASE WHEN NOT (pg_has_role(session_user, usesysid, 'USAGE')
          OR pg_has_role(session_user, 'pg_read_all_stats', 'USAGE')
            AND pg_has_role(session_user, 'pg_signal_backend', 'USAGE')) THEN 'OUT_OF_REACH'
        WHEN state = 'disabled' THEN 'UNTRACKED'
        WHEN wait_event_type IS DISTINCT FROM 'Client' THEN 'WORKING'
        WHEN state_change < now() - ? * interval '1 ms' THEN 'EXPIRED'
        ELSE 'AWAITING_SERVER' END""";

  private enum State {
    OUT_OF_REACH,
    UNTRACKED,
    WORKING,
    AWAITING_SERVER,
    EXPIRED
  }

  private record Activity(
      int pid, String role, String ownRole, @Nullable String transaction, State state) {}

  private final Address address;

  /** Leases by process ID that began late: a long statement still gets to send its result. */
  private final Map<Integer, Deadline> recentlyWorking = new HashMap<>();

  /** The leases of writing transactions that are out of reach, from when each was first seen. */
  private final Map<Activity, Deadline> hiddenTransactions = new HashMap<>();

  private volatile List<String> warnings = List.of();

  StalledSessions(Address address) {
    this.address = address;
  }

  /** Returns what kept the latest check from enforcing the lease, with the remedies. */
  List<String> warnings() {
    return warnings;
  }

  /**
   * Ends the expired sessions. Takes one round trip if there are none.
   *
   * @param connection a connection in auto-commit mode
   * @throws SQLException only if the connection is lost
   */
  void endExpired(Connection connection) throws SQLException {
    List<String> obstacles = new ArrayList<>();
    recentlyWorking.values().removeIf(Deadline::hasPassed);
    try {
      List<Activity> sessions = list(connection);
      hiddenTransactions.keySet().retainAll(sessions);
      for (Activity session : sessions) {
        switch (session.state()) {
          case OUT_OF_REACH -> {
            if (hasOutlivedLease(session)) {
              obstacles.add(
                  "role '%s' cannot end the sessions of role '%s'; grant it pg_read_all_stats and pg_signal_backend"
                      .formatted(session.ownRole(), session.role()));
            }
          }
          case UNTRACKED -> obstacles.add("track_activities is off; turn it on");
          case WORKING ->
              recentlyWorking.put(session.pid(), Deadline.after(address.lease().duration()));
          case AWAITING_SERVER -> {}
          case EXPIRED -> {
            if (!recentlyWorking.containsKey(session.pid())) {
              endIfStillExpired(connection, session.pid());
            }
          }
        }
      }
    } catch (SQLException e) {
      if (SqlErrors.isConnectionLost(e)) {
        throw e;
      }
      obstacles.add("using pg_stat_activity or pg_terminate_backend failed with " + e.getMessage());
    }
    warnings = obstacles.stream().distinct().map(this::warning).toList();
  }

  /** Another login alone is no reason to warn, because every rotation has one. */
  private boolean hasOutlivedLease(Activity session) {
    return session.transaction() != null
        && hiddenTransactions
            .computeIfAbsent(session, first -> Deadline.after(address.lease().duration()))
            .hasPassed();
  }

  private String warning(String obstacle) {
    return "A server that falls silent in the middle of a request can keep its locks in the %s: %s."
        .formatted(address.location(), obstacle);
  }

  private List<Activity> list(Connection connection) throws SQLException {
    Sql sql =
        new Sql()
            .append(
                "SELECT pid, usename, session_user, backend_xid::text, " + STATE + FROM_SESSIONS)
            .bind(address.lease().duration().toMillis());
    List<Activity> sessions = new ArrayList<>();
    try (PreparedStatement select = sql.prepare(connection);
        ResultSet row = select.executeQuery()) {
      while (row.next()) {
        sessions.add(
            new Activity(
                row.getInt(1),
                row.getString(2),
                row.getString(3),
                row.getString(4),
                State.valueOf(row.getString(5))));
      }
    }
    return sessions;
  }

  private void endIfStillExpired(Connection connection, int pid) throws SQLException {
    Sql sql =
        new Sql()
            .append("SELECT pg_terminate_backend(pid)" + FROM_SESSIONS)
            .append(" AND pid = ? AND " + STATE + " = 'EXPIRED'")
            .bind(pid)
            .bind(address.lease().duration().toMillis());
    try (PreparedStatement terminate = sql.prepare(connection);
        ResultSet row = terminate.executeQuery()) {
      if (row.next() && row.getBoolean(1)) {
        LOG.warn(
            "Ended the session with pid {} in the {}: its server has left a request unfinished for"
                + " longer than sessionLeaseMillis.",
            pid,
            address.location());
      }
    }
  }
}
