package io.stillpoint.postgres.catalog;

import io.stillpoint.api.storage.DeferredDrop;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.support.drop.DropAttempt;
import io.stillpoint.support.drop.DropQueue.PendingDrop;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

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
    List<PendingDrop> found = new ArrayList<>();
    try (PreparedStatement select =
            session.prepare(
                "SELECT id, coalesce((SELECT ceil(extract(epoch FROM min(r.due)"
                    + " - clock_timestamp()) * 1000)::bigint FROM reclaim r"
                    + " WHERE r.table_id = id), 0)"
                    + " FROM (SELECT table_id AS id FROM reclaim UNION"
                    + " SELECT id FROM tables WHERE state = 'DELETING') AS leftovers");
        ResultSet rows = select.executeQuery()) {
      while (rows.next()) {
        found.add(new PendingDrop(new TableId(rows.getObject(1, UUID.class)), rows.getLong(2)));
      }
    }
    return found;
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
      try (PreparedStatement delete =
          session.prepare("DELETE FROM reclaim WHERE relation = ANY (?::text[])")) {
        delete.setArray(1, session.array("text", due.toArray()));
        delete.executeUpdate();
      }
    }
    return checkRemaining(session, table);
  }

  /** Cancels a relation's pending drop, if it has one. */
  static void cancel(Session session, String relation) throws SQLException {
    try (PreparedStatement delete = session.prepare("DELETE FROM reclaim WHERE relation = ?")) {
      delete.setString(1, relation);
      delete.executeUpdate();
    }
  }

  /** Reports whether any relation of the table is still waiting to be dropped. */
  static DropAttempt checkRemaining(Session session, TableId table) throws SQLException {
    try (PreparedStatement select =
        session.prepare("SELECT EXISTS (SELECT FROM reclaim WHERE table_id = ?)")) {
      select.setObject(1, table.value());
      try (ResultSet rows = select.executeQuery()) {
        rows.next();
        return rows.getBoolean(1) ? DropAttempt.INCOMPLETE : DropAttempt.COMPLETE;
      }
    }
  }

  /** Returns whether the table is DELETING and, if so, locks its row. */
  private static boolean lockIfDeleting(Session session, TableId table) throws SQLException {
    // Without the lock, another server could finish the delete and recreate the ID, and this
    // transaction would remove the new table.
    try (PreparedStatement select =
        session.prepare("SELECT FROM tables WHERE id = ? AND state = 'DELETING' FOR UPDATE")) {
      select.setObject(1, table.value());
      try (ResultSet rows = select.executeQuery()) {
        return rows.next();
      }
    }
  }

  /**
   * Locks and returns the table's due relations, items first, skipping those that another server
   * has locked.
   */
  private static List<String> lockDueRelations(Session session, TableId table) throws SQLException {
    List<String> due = new ArrayList<>();
    try (PreparedStatement select =
        session.prepare(
            "SELECT relation FROM reclaim WHERE table_id = ? AND due <= clock_timestamp()"
                + " ORDER BY relation <> ?, relation FOR UPDATE SKIP LOCKED")) {
      select.setObject(1, table.value());
      select.setString(2, Relation.items(table));
      try (ResultSet rows = select.executeQuery()) {
        while (rows.next()) {
          due.add(rows.getString(1));
        }
      }
    }
    return due;
  }
}
