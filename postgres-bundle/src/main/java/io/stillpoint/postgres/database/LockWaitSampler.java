package io.stillpoint.postgres.database;

import io.stillpoint.postgres.database.LongLocks.Access;
import io.stillpoint.postgres.database.LongLocks.Need;
import io.stillpoint.postgres.database.SessionSample.Activity;
import io.stillpoint.postgres.database.SessionSample.State;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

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

  /**
   * Follows each wait to its end, since a blocker may itself be waiting. Drops and builds of
   * segment indexes are not requests, and are expected to wait. The parameter has further sessions
   * to look at. Their waits are followed too, because refused requests no longer lead there.
   */
  private static final String SELECT =
      """
      WITH RECURSIVE suspects AS (SELECT unnest(?::integer[]) AS pid),
      locks AS MATERIALIZED (TABLE pg_locks),
      waiters AS (
        SELECT l.pid, coalesce(l.relation::regclass::text, 'a row or key') AS awaited
        FROM locks l, pg_stat_get_activity(l.pid) a
        WHERE NOT l.granted AND a.application_name = current_setting('application_name')
        AND a.datid = (SELECT oid FROM pg_database WHERE datname = current_database())
        AND l.locktype <> 'virtualxid' AND NOT (l.locktype = 'relation'
          AND l.mode IN ('AccessExclusiveLock', 'ShareUpdateExclusiveLock'))),
      chain AS (TABLE waiters
        UNION SELECT pid, relation::regclass::text FROM locks JOIN suspects USING (pid)
          WHERE NOT granted AND locktype = 'relation'
        UNION SELECT unnest(pg_blocking_pids(pid)), awaited FROM chain),
      blockers AS (
        SELECT pid, max(awaited) AS awaited
        FROM (TABLE chain UNION ALL SELECT pid, NULL FROM suspects) seen
        WHERE pid NOT IN (SELECT pid FROM waiters) GROUP BY pid)
      SELECT b.pid,
        (SELECT min(virtualtransaction) FROM locks l WHERE coalesce(l.pid, 0) = b.pid),
        b.awaited,
        concat_ws(', ', 'user ' || a.usename, 'application ' || nullif(a.application_name, ''),
          nullif(a.backend_type, 'client backend'), 'from ' || host(a.client_addr), a.state,
          'in its transaction for ' || extract(epoch FROM now() - a.xact_start)::bigint || ' s',
          (SELECT min('itself waiting for a lock') FROM locks l WHERE l.pid = b.pid AND NOT granted)),
        CASE WHEN a.backend_start IS NULL THEN quote_ident(current_user) END
      FROM blockers b LEFT JOIN pg_stat_activity a USING (pid) ORDER BY 1\
      """;

  /**
   * Lists each {@link Access} that the given sessions prevent. A session that only waits for a
   * relation blocks it too, because later calls queue behind it. An index stands for its relation.
   */
  private static final String SELECT_PREVENTED =
      """
      SELECT coalesce(l.pid, 0), l.virtualtransaction, c.access, coalesce(
        (SELECT indrelid::regclass::text FROM pg_index WHERE indexrelid = l.relation),
        l.relation::regclass::text, (l.classid::bigint << 32 | l.objid::bigint)::text)
      FROM pg_locks l JOIN (VALUES
        ('READ_RELATION', 'relation', '{AccessExclusiveLock}'),
        ('WRITE_RELATION', 'relation', '{AccessExclusiveLock, ExclusiveLock, ShareRowExclusiveLock, ShareLock}'),
        ('WRITE_LOCKED_ROW', 'relation', '{RowExclusiveLock, RowShareLock}'),
        ('SHARED_ADVISORY', 'advisory', '{ExclusiveLock}'),
        ('EXCLUSIVE_ADVISORY', 'advisory', '{ExclusiveLock, ShareLock}')) c (access, locktype, modes)
        ON c.locktype = l.locktype AND l.mode = ANY (c.modes::text[])
      WHERE coalesce(l.pid, 0) = ANY (?::integer[]) AND l.objsubid IS DISTINCT FROM 2
      AND l.database = (SELECT oid FROM pg_database WHERE datname = current_database())\
      """;

  /** Has a warning for each session that has blocked for some seconds. */
  record Findings(List<String> warnings, LongLocks locks) {
    static final Findings NONE = new Findings(List.of(), LongLocks.NONE);
  }

  private record Transaction(int pid, String virtualId) {}

  private final String database;

  /** When a lock counts as long. That is known before the first waits for it time out. */
  private final Duration longLockAge;

  private Map<Transaction, Blocker> known = Map.of();

  LockWaitSampler(Address address) {
    database = address.database();
    longLockAge = Collections.max(List.of(MIN_BLOCKING, address.lease().lockWait().dividedBy(2)));
  }

  /** Reads {@code pg_locks} only if there is a reason, because that briefly stops all locking. */
  Findings sample(Connection connection, List<Activity> sessions) throws SQLException {
    // Few requests wait in the database, so they would not reveal all sessions of a silent server.
    IntStream silentWriters =
        sessions.stream()
            .filter(
                each -> each.transaction() != null && each.isSilentFor(longLockAge.dividedBy(4)))
            .mapToInt(Activity::pid);
    int[] suspects = IntStream.concat(pids(known), silentWriters).toArray();
    if (suspects.length == 0 && sessions.stream().noneMatch(Activity::awaitsLock)) {
      return Findings.NONE;
    }
    List<String> warnings = followBlockers(connection, suspects);
    Map<Transaction, Blocker> lasting = new HashMap<>(known);
    lasting.values().removeIf(blocker -> !blocker.isKnownFor(longLockAge));
    lasting.keySet().removeIf(transaction -> belongsToLiveServer(transaction, sessions));
    return new Findings(
        warnings, lasting.isEmpty() ? LongLocks.NONE : readLocks(connection, lasting));
  }

  /** Such a transaction is merely slow, and worth waiting for. */
  private boolean belongsToLiveServer(Transaction transaction, List<Activity> sessions) {
    return sessions.stream()
        .filter(each -> each.pid() == transaction.pid())
        .anyMatch(each -> each.state() != State.OUT_OF_REACH && !each.isSilentFor(longLockAge));
  }

  /** Updates {@link #known}, and returns the warnings. */
  private List<String> followBlockers(Connection connection, int[] suspects) throws SQLException {
    Map<Transaction, Blocker> current = new HashMap<>();
    List<String> warnings = new ArrayList<>();
    try (PreparedStatement select = new Sql().append(SELECT).bind(suspects).prepare(connection);
        ResultSet row = select.executeQuery()) {
      while (row.next()) {
        String virtualId = row.getString(2);
        if (virtualId == null) {
          // The session has released its locks.
          continue;
        }
        Transaction transaction = new Transaction(row.getInt(1), virtualId);
        String awaited = row.getString(3);
        if (awaited == null && isSuccessor(transaction)) {
          continue;
        }
        Blocker blocker = known.getOrDefault(transaction, new Blocker(transaction.pid()));
        if (awaited != null) {
          blocker.recordBlocked(awaited);
        }
        if (blocker.hasBlockedWithin(RETENTION)) {
          current.put(transaction, blocker);
          if (blocker.hasBlockedFor(MIN_BLOCKING)) {
            warnings.add(blocker.warning(database, row.getString(4), row.getString(5)));
          }
        }
      }
    }
    known = current;
    return warnings;
  }

  /** Returns whether a known blocker has ended, and its session has begun this transaction. */
  private boolean isSuccessor(Transaction transaction) {
    return !known.containsKey(transaction) && pids(known).anyMatch(pid -> pid == transaction.pid());
  }

  private static LongLocks readLocks(Connection connection, Map<Transaction, Blocker> blockers)
      throws SQLException {
    Map<Need, Blocker> prevented = new HashMap<>();
    Sql sql = new Sql().append(SELECT_PREVENTED).bind(pids(blockers).toArray());
    try (PreparedStatement select = sql.prepare(connection);
        ResultSet row = select.executeQuery()) {
      while (row.next()) {
        Blocker blocker = blockers.get(new Transaction(row.getInt(1), row.getString(2)));
        if (blocker != null) {
          prevented.put(new Need(Access.valueOf(row.getString(3)), row.getString(4)), blocker);
        }
      }
    }
    return new LongLocks(prevented);
  }

  private static IntStream pids(Map<Transaction, Blocker> blockers) {
    return blockers.keySet().stream().mapToInt(Transaction::pid);
  }
}
