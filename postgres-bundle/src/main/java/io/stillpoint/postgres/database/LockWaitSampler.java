package io.stillpoint.postgres.database;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the sessions that keep this instance's requests waiting for a lock (HA-3). It never reads a
 * session's query, which can contain secrets. Not thread-safe.
 *
 * <p>Requests give up after seconds. A session is therefore still reported for a minute after the
 * last of them, unless its transaction ends.
 */
final class LockWaitSampler {
  private static final Duration MIN_BLOCKING = Duration.ofSeconds(2);
  private static final Duration RETENTION = Duration.ofMinutes(1);

  /** What {@code pg_blocking_pids} returns for a prepared transaction. */
  private static final int PREPARED = 0;

  /**
   * Follows each wait to its end, since a blocker may itself be waiting. Drops and builds of
   * segment indexes are not requests, and are expected to wait. The parameter has the earlier
   * blockers.
   *
   * <p>Reading {@code pg_locks} briefly stops all locking. The query therefore reads it only if a
   * session waits, or if acting as the owner role hides that.
   */
  private static final String SELECT =
      """
      WITH RECURSIVE earlier AS (SELECT unnest(?::integer[]) AS pid),
      locks AS MATERIALIZED (
        SELECT * FROM pg_locks WHERE EXISTS (TABLE earlier) OR EXISTS (
          SELECT FROM pg_stat_get_activity(NULL) a
          WHERE a.application_name = current_setting('application_name')
          AND (a.wait_event_type = 'Lock' OR NOT pg_has_role(session_user, 'USAGE')))),
      waiters AS (
        SELECT l.pid, coalesce(l.relation::regclass::text, 'a row or key') AS awaited
        FROM locks l, pg_stat_get_activity(l.pid) a
        WHERE NOT l.granted AND a.application_name = current_setting('application_name')
        AND a.datid = (SELECT oid FROM pg_database WHERE datname = current_database())
        AND l.locktype <> 'virtualxid' AND NOT (l.locktype = 'relation'
          AND l.mode IN ('AccessExclusiveLock', 'ShareUpdateExclusiveLock'))),
      chain AS (TABLE waiters UNION SELECT unnest(pg_blocking_pids(pid)), awaited FROM chain),
      blockers AS (
        SELECT pid, max(awaited) AS awaited
        FROM (TABLE chain UNION ALL SELECT pid, NULL FROM earlier) seen
        WHERE pid NOT IN (SELECT pid FROM waiters) GROUP BY pid)
      SELECT b.pid,
        (SELECT min(virtualtransaction) FROM locks l WHERE coalesce(l.pid, 0) = b.pid),
        b.awaited,
        concat_ws(', ', 'user ' || a.usename, 'application ' || nullif(a.application_name, ''),
          nullif(a.backend_type, 'client backend'), 'from ' || host(a.client_addr), a.state,
          'in its transaction for ' || extract(epoch FROM now() - a.xact_start)::bigint || ' s',
          (SELECT min('itself waiting for a lock') FROM locks l WHERE l.pid = b.pid AND NOT granted)),
        CASE WHEN a.backend_start IS NULL THEN quote_ident(current_user) END
      FROM blockers b LEFT JOIN pg_stat_activity a USING (pid) ORDER BY 1""";

  private record Transaction(int pid, String virtualId) {}

  /**
   * When a transaction was first and last seen to block a request, and what that one waited for.
   */
  private record Blocking(long firstNanos, long lastNanos, String awaited) {
    Duration length() {
      return Duration.ofNanos(lastNanos - firstNanos);
    }
  }

  private final String database;
  private Map<Transaction, Blocking> known = Map.of();

  LockWaitSampler(String database) {
    this.database = database;
  }

  /** Takes a sample, and returns a warning for each session that has blocked for some seconds. */
  List<String> sample(Connection connection) throws SQLException {
    Map<Transaction, Blocking> current = new HashMap<>();
    List<String> warnings = new ArrayList<>();
    Sql sql =
        new Sql().append(SELECT).bind(known.keySet().stream().mapToInt(Transaction::pid).toArray());
    try (PreparedStatement select = sql.prepare(connection);
        ResultSet row = select.executeQuery()) {
      long now = System.nanoTime();
      while (row.next()) {
        String virtualId = row.getString(2);
        if (virtualId == null) {
          // The session has released its locks.
          continue;
        }
        Transaction transaction = new Transaction(row.getInt(1), virtualId);
        Blocking blocking = known.get(transaction);
        String awaited = row.getString(3);
        if (awaited != null) {
          blocking = new Blocking(blocking == null ? now : blocking.firstNanos(), now, awaited);
        }
        if (blocking != null && now - blocking.lastNanos() < RETENTION.toNanos()) {
          current.put(transaction, blocking);
          if (blocking.length().compareTo(MIN_BLOCKING) >= 0) {
            warnings.add(describe(transaction.pid(), blocking, row.getString(4), row.getString(5)));
          }
        }
      }
    }
    known = current;
    return warnings;
  }

  /** {@code unprivileged} is this session's role, if PostgreSQL has hidden details from it. */
  private String describe(
      int pid, Blocking blocking, String details, @Nullable String unprivileged) {
    String effect =
        "has blocked requests for %s s with a lock on %s in database '%s'"
            .formatted(blocking.length().toSeconds(), blocking.awaited(), database);
    if (pid == PREPARED) {
      return "A prepared transaction " + effect + ". Find it in pg_prepared_xacts, and finish it.";
    }
    String warning =
        "The session with pid %1$s (%2$s) %3$s. Let it finish, or run SELECT pg_terminate_backend(%1$s)."
            .formatted(pid, details, effect);
    return unprivileged == null
        ? warning
        : warning
            + " To see its address, state and age here, run GRANT pg_read_all_stats TO "
            + unprivileged
            + ".";
  }
}
