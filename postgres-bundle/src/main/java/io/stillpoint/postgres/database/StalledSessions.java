package io.stillpoint.postgres.database;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.postgres.database.SessionSample.Activity;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
  private static final String END_IF_EXPIRED =
      """
      SELECT pg_terminate_backend(pid) FROM pg_stat_activity
      WHERE (SELECT set_config('role', 'none', true)) IS NOT NULL AND pid = ?
      AND datname = current_database() AND application_name = current_setting('application_name')
      AND state <> 'idle' AND wait_event_type = 'Client'
      AND state_change < now() - ? * interval '1 ms'\
      """;

  private final Address address;

  /** Leases by process ID that began late: a long statement still gets to send its result. */
  private final Map<Integer, Deadline> recentlyWorking = new HashMap<>();

  /** The leases of writing transactions that are out of reach, from when each was first seen. */
  private final Map<String, Deadline> hiddenTransactions = new HashMap<>();

  private volatile List<String> warnings = List.of();

  StalledSessions(Address address) {
    this.address = address;
  }

  /** Returns what kept the latest check from enforcing the lease, with the remedies. */
  List<String> warnings() {
    return warnings;
  }

  /**
   * Ends the expired sessions. Takes no round trip if there are none.
   *
   * @param connection a connection in auto-commit mode
   * @throws SQLException only if the connection is lost
   */
  void endExpired(Connection connection, SessionSample sample) throws SQLException {
    List<String> obstacles = new ArrayList<>();
    recentlyWorking.values().removeIf(Deadline::hasPassed);
    try {
      hiddenTransactions
          .keySet()
          .retainAll(sample.sessions().stream().map(Activity::transaction).toList());
      for (Activity session : sample.sessions()) {
        switch (session.state()) {
          case OUT_OF_REACH -> {
            if (hasOutlivedLease(session)) {
              obstacles.add(
                  "role '%s' cannot end the sessions of role '%s'; grant it pg_read_all_stats and pg_signal_backend"
                      .formatted(sample.login(), session.role()));
            }
          }
          case UNTRACKED -> obstacles.add("track_activities is off; turn it on");
          case WORKING ->
              recentlyWorking.put(session.pid(), Deadline.after(address.lease().duration()));
          case AWAITING_SERVER -> {
            if (session.isSilentFor(address.lease().duration())
                && !recentlyWorking.containsKey(session.pid())) {
              endIfStillExpired(connection, session.pid());
            }
          }
        }
      }
    } catch (SQLException e) {
      if (SqlErrors.isConnectionLost(e)) {
        throw e;
      }
      obstacles.add("pg_terminate_backend failed with " + e.getMessage());
    }
    warnings = obstacles.stream().distinct().map(this::warning).toList();
  }

  /** Another login alone is no reason to warn, because every rotation has one. */
  private boolean hasOutlivedLease(Activity session) {
    return session.transaction() != null
        && hiddenTransactions
            .computeIfAbsent(
                session.transaction(), first -> Deadline.after(address.lease().duration()))
            .hasPassed();
  }

  private String warning(String obstacle) {
    return "A server that falls silent in the middle of a request can keep its locks in the %s: %s."
        .formatted(address.location(), obstacle);
  }

  private void endIfStillExpired(Connection connection, int pid) throws SQLException {
    Sql sql =
        new Sql().append(END_IF_EXPIRED).bind(pid).bind(address.lease().duration().toMillis());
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
