package io.stillpoint.postgres.catalog;

import io.stillpoint.api.storage.DeferredDrop;
import io.stillpoint.postgres.database.Session;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Another session's lock on a relation, which can block a drop or a definition change.
 *
 * @param relation the relation name
 * @param name the session, as {@link SessionNames} gives it
 * @param mode the lock mode, as in {@code pg_locks}
 * @param since the start of the session's transaction; null if not visible to this role
 * @param yields whether {@link #cancelIndexBuilds} ends the session's work, or it is an autovacuum
 *     worker that PostgreSQL cancels for a waiter (see {@link #yieldMillis}). Most roles cannot see
 *     the process type, in which case the lock mode decides.
 */
record BlockingSession(
    String relation, String name, String mode, @Nullable Instant since, boolean yields) {
  /** Selects other sessions' granted locks on the named relations and their TOAST relations. */
  private static final String LOCKS =
      " FROM pg_locks l JOIN pg_class c ON l.relation IN (c.oid, c.reltoastrelid)"
          + " LEFT JOIN pg_stat_activity a ON a.pid = l.pid"
          + " WHERE l.locktype = 'relation' AND l.granted"
          + " AND l.pid IS DISTINCT FROM pg_backend_pid()"
          + " AND l.database = (SELECT oid FROM pg_database WHERE datname = current_database())"
          + " AND c.relnamespace = to_regnamespace(current_schema())"
          + " AND c.relname = ANY (?::text[])";

  /** Tests whether this session may cancel {@code a}, which can be that of another login. */
  private static final String MAY_CANCEL =
      "(a.usename = current_user OR (pg_has_role(a.usesysid, 'USAGE')"
          + " OR pg_has_role('pg_signal_backend', 'USAGE'))"
          + " AND a.usesysid NOT IN (SELECT oid FROM pg_roles WHERE rolsuper))";

  private static final String BUILDS_SEGMENT_INDEX =
      MAY_CANCEL
          + " AND a.query ~ '^(CREATE|DROP) INDEX CONCURRENTLY .*"
          + Relation.SEGMENT_INDEX_SUFFIX
          + "'";

  /** Includes autovacuum workers, except anti-wraparound vacuums, which are never canceled. */
  private static final String YIELDS =
      BUILDS_SEGMENT_INDEX
          + " OR l.mode = 'ShareUpdateExclusiveLock'"
          + " AND coalesce(a.backend_type, 'autovacuum worker') = 'autovacuum worker'"
          + " AND coalesce(a.query, '') NOT LIKE '%(to prevent wraparound)'";

  /** Time allowed beyond {@code deadlock_timeout} for a canceled worker to release its lock. */
  private static final long YIELD_MARGIN_MILLIS = 500;

  /** Converts this lock to the form shown to operators. */
  DeferredDrop.Holder toDiagnostics() {
    return new DeferredDrop.Holder(name, relation, mode, Optional.ofNullable(since));
  }

  /** Returns other sessions' locks on the relations, in any mode. */
  static List<BlockingSession> find(Session session, List<String> relations) throws SQLException {
    String sql =
        "SELECT DISTINCT c.relname, "
            + SessionNames.LOCK_HOLDER
            + ", l.mode, a.xact_start, "
            + YIELDS
            + LOCKS
            + " ORDER BY 1, 2, 3";
    return session.list(sql, BlockingSession::read, session.textArray(relations));
  }

  private static BlockingSession read(ResultSet row) throws SQLException {
    OffsetDateTime since = row.getObject(4, OffsetDateTime.class);
    return new BlockingSession(
        row.getString(1),
        row.getString(2),
        row.getString(3),
        since == null ? null : since.toInstant(),
        row.getBoolean(5));
  }

  /** Cancels builds of the relations' segment indexes, which a later scan starts again. */
  static void cancelIndexBuilds(Session session, List<String> relations) throws SQLException {
    String sql = "SELECT pg_cancel_backend(l.pid)" + LOCKS + " AND " + BUILDS_SEGMENT_INDEX;
    session.list(sql, row -> true, session.textArray(relations));
  }

  /**
   * Returns how long to wait for an autovacuum worker's lock. PostgreSQL cancels the worker only
   * after another session has waited for {@code deadlock_timeout}.
   */
  static long yieldMillis(Session session) throws SQLException {
    String sql = "SELECT setting::bigint FROM pg_settings WHERE name = 'deadlock_timeout'";
    return session.find(sql, row -> row.getLong(1)).orElseThrow() + YIELD_MARGIN_MILLIS;
  }

  /**
   * Returns whether another session is reading any of the relations. This only avoids a lock wait
   * that would probably time out; correctness relies on the lock that DROP TABLE takes.
   */
  static boolean hasReader(Session session, List<String> relations) throws SQLException {
    String sql = "SELECT EXISTS (SELECT" + LOCKS + " AND l.mode = 'AccessShareLock')";
    return session.isTrue(sql, session.textArray(relations));
  }
}
