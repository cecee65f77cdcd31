package io.stillpoint.postgres.catalog;

import io.stillpoint.postgres.database.Session;
import io.stillpoint.postgres.database.SqlErrors;
import io.stillpoint.support.drop.DropAttempt.Result;
import java.sql.SQLException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drops relations with a bounded lock wait. The bound matters because a waiting DROP TABLE blocks
 * every later access to the relation.
 */
final class RelationDrops {

  private static final Logger LOG = LoggerFactory.getLogger(RelationDrops.class);

  /** The total lock wait allowed for all relations of one attempt (DROP-2). */
  private static final long LOCK_BUDGET_MILLIS = 1_000;

  private RelationDrops() {}

  /**
   * Drops all the relations, or none if their locks are not granted within a second. The
   * transaction remains usable either way.
   *
   * @throws SQLException if the call's deadline expires or the connection is lost
   */
  static Result tryDrop(Session session, List<String> relations) throws SQLException {
    return tryDrop(session, relations, LOCK_BUDGET_MILLIS);
  }

  /**
   * Drops all the relations or none, waiting long enough for PostgreSQL to cancel the autovacuum
   * workers among the blockers.
   */
  static Result tryDrop(Session session, List<String> relations, List<BlockingSession> blockers)
      throws SQLException {
    long yielding = blockers.stream().filter(BlockingSession::yields).count();
    return tryDrop(
        session,
        relations,
        yielding == 0 ? LOCK_BUDGET_MILLIS : yielding * BlockingSession.yieldMillis(session));
  }

  private static Result tryDrop(Session session, List<String> relations, long budgetMillis)
      throws SQLException {
    BlockingSession.cancelIndexBuilds(session, relations);
    String usualTimeout =
        session
            .find("SELECT current_setting('lock_timeout')", row -> row.getString(1))
            .orElseThrow();
    session.execute("SAVEPOINT drops");
    long end = System.nanoTime() + budgetMillis * 1_000_000;
    try {
      for (String relation : relations) {
        long millis = Math.max(1, (end - System.nanoTime()) / 1_000_000);
        session.execute("SET LOCAL lock_timeout = " + millis);
        session.execute("DROP TABLE IF EXISTS " + relation);
      }
      session.execute("SET LOCAL lock_timeout = '" + usualTimeout + "'");
      return Result.DROPPED;
    } catch (SQLException e) {
      if (SqlErrors.isConnectionLost(e) || session.isCanceled()) {
        throw e;
      }
      session.execute("ROLLBACK TO SAVEPOINT drops");
      if (SqlErrors.isLockWaitFailure(e)) {
        LOG.debug(
            "Cannot lock {} and its related relations to drop them: {}",
            relations.get(0),
            e.getMessage());
        return Result.BLOCKED;
      }
      LOG.warn(
          "Cannot drop {} and its related relations; the poller will retry: {}",
          relations.get(0),
          e.getMessage());
      return Result.FAILED;
    }
  }
}
