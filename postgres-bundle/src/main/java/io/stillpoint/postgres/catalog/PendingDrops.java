package io.stillpoint.postgres.catalog;

import io.stillpoint.api.storage.DeferredDrop;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.support.drop.DropAttempt;
import io.stillpoint.support.drop.DropQueue.PendingDrop;
import java.sql.SQLException;
import java.util.List;

/**
 * Processes the {@code reclaim} table, which lists the relations waiting to be dropped. Each method
 * runs in the caller's transaction.
 */
final class PendingDrops {
  private PendingDrops() {}

  /**
   * Returns the tables that have relations to drop. Also returns DELETING tables with none left,
   * which occur when two servers drop the last relations concurrently.
   */
  static List<PendingDrop> all(Session session) throws SQLException {
    return session.list(
        "SELECT id, coalesce((SELECT ceil(extract(epoch FROM min(r.due)"
            + " - clock_timestamp()) * 1000)::bigint FROM reclaim r"
            + " WHERE r.table_id = id), 0)"
            + " FROM (SELECT table_id AS id FROM reclaim UNION"
            + " SELECT id FROM tables WHERE state = 'DELETING') AS leftovers",
        row -> new PendingDrop(Catalog.id(row), row.getLong(2)));
  }

  /**
   * Drops a table's due relations unless they are in use. Removes a DELETING table once none
   * remain.
   */
  static DropAttempt dropAndFinishDelete(Session session, TableId table) throws SQLException {
    DropAttempt attempt = drop(session, table);
    if (!attempt.isComplete() || !lockIfDeleting(session, table)) {
      return attempt;
    }
    // Check again under the row lock: a concurrent delete may have queued the table's other
    // relations.
    attempt = checkRemaining(session, table);
    if (attempt.isComplete()) {
      Catalog.remove(session, table);
    }
    return attempt;
  }

  /** Drops a table's due relations unless they are in use. */
  static DropAttempt drop(Session session, TableId table) throws SQLException {
    List<String> due = lockDueRelations(session, table);
    if (!due.isEmpty()) {
      List<BlockingSession> blockers = BlockingSession.find(session, due);
      List<DeferredDrop.Holder> holders =
          blockers.stream().map(BlockingSession::toDiagnostics).toList();
      if (!blockers.stream().allMatch(BlockingSession::yields)) {
        return new DropAttempt(DropAttempt.Result.BLOCKED, holders);
      }
      DropAttempt.Result result = RelationDrops.tryDrop(session, due, blockers);
      if (result != DropAttempt.Result.DROPPED) {
        return new DropAttempt(result, holders);
      }
      session.update(
          "DELETE FROM reclaim WHERE relation = ANY (?::text[])", session.textArray(due));
    }
    return checkRemaining(session, table);
  }

  /** Cancels a relation's pending drop, if it has one. */
  static void cancel(Session session, String relation) throws SQLException {
    session.update("DELETE FROM reclaim WHERE relation = ?", relation);
  }

  /** Reports whether any relation of the table is still waiting to be dropped. */
  static DropAttempt checkRemaining(Session session, TableId table) throws SQLException {
    String sql = "SELECT EXISTS (SELECT FROM reclaim WHERE table_id = ?)";
    return session.isTrue(sql, table.value()) ? DropAttempt.INCOMPLETE : DropAttempt.COMPLETE;
  }

  /** Returns whether the table is DELETING and, if so, locks its row. */
  private static boolean lockIfDeleting(Session session, TableId table) throws SQLException {
    // Without the lock, another server could finish the delete and recreate the ID, and this
    // transaction would remove the new table.
    return session.exists(
        "SELECT FROM tables WHERE id = ? AND state = 'DELETING' FOR UPDATE", table.value());
  }

  /**
   * Locks and returns the table's due relations, items first, skipping those that another server
   * has locked.
   */
  private static List<String> lockDueRelations(Session session, TableId table) throws SQLException {
    String sql =
        "SELECT relation FROM reclaim WHERE table_id = ? AND due <= clock_timestamp()"
            + " ORDER BY relation <> ?, relation FOR UPDATE SKIP LOCKED";
    return session.list(sql, row -> row.getString(1), table.value(), Relation.items(table));
  }
}
