package io.stillpoint.postgres.catalog;

import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.support.drop.DropAttempt;
import java.sql.Array;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;

/**
 * Performs the data database's steps of creating, altering and deleting a table in the {@link
 * SeparateLayout}. Each method runs in the caller's transaction. The lock on a table's fence row
 * serializes them.
 */
final class DataSteps {
  private DataSteps() {}

  /**
   * Creates the fence and relations unless they exist. Returns false if the ID has a conflicting
   * fence.
   */
  static boolean create(Session session, StoredTable created) throws SQLException {
    if (insertFence(session, created, RowState.of(created.state()))) {
      TableDdl.createRelations(session, created);
      return true;
    }
    return Fence.find(session, created.id()).admits(created.at());
  }

  private static boolean insertFence(Session session, StoredTable table, RowState state)
      throws SQLException {
    Array spaces = Catalog.spaces(session, table);
    return session.update(Fence.INSERT, table.id().value(), table.revision(), state.name(), spaces)
        == 1;
  }

  /** Locks and returns the fence. Its state is null if the table does not exist. */
  private static Fence lockFence(Session session, TableId table) throws SQLException {
    return Fence.find(session, table, " FOR UPDATE");
  }

  /**
   * Applies a new definition to the fence and relations, unless they already have it or a later
   * one.
   */
  static Void alter(Session session, StoredTable table, StoredTable altered) throws SQLException {
    Fence fence = lockFence(session, altered.id());
    if (fence.state() != TableState.LIVE || fence.revision() > altered.revision()) {
      return null;
    }
    Set<Integer> existing = spaces(session, altered.id());
    // A fence with the same revision but different spaces comes from a change that the catalog has
    // no record of.
    if (fence.revision() < altered.revision() || !existing.equals(altered.spaces())) {
      // Do not recreate an index relation that such a change dropped: it would be empty.
      existing.addAll(table.spaces());
      List<String> dropped = TableDdl.changeRelationsWithTimeout(session, existing, altered);
      Catalog.updateFence(session, altered);
      Catalog.scheduleDrop(session, altered.id(), dropped, 0);
    }
    return null;
  }

  /** Returns the spaces listed in the table's fence, which must exist. */
  private static Set<Integer> spaces(Session session, TableId table) throws SQLException {
    String sql = "SELECT spaces FROM fence WHERE table_id = ?";
    return session.find(sql, row -> Catalog.spaces(row.getArray(1)), table.value()).orElseThrow();
  }

  /**
   * Drops the data of a DELETING table, or defers the drop to the poller. Safe to repeat or to run
   * late: a table recreated with the same ID has a higher revision and is left alone.
   *
   * @param beforeDrop see {@link TableDdl#dropOrDefer}
   * @return whether all the table's data has been dropped
   */
  static boolean delete(
      Session session, StoredTable deleting, long delayMillis, Runnable beforeDrop)
      throws SQLException {
    Fence fence = lockFence(session, deleting.id());
    if (fence.state() == null && !insertFence(session, deleting, RowState.GONE)) {
      // Either a deleted-table record exists, or a delayed creation inserted the fence
      // concurrently.
      fence = lockFence(session, deleting.id());
    }
    // Nothing to drop: the deleted-table record rejects any delayed creation, and a higher revision
    // is a newer table.
    if (fence.state() == null || fence.revision() > deleting.revision()) {
      return true;
    }
    if (fence.state() == TableState.LIVE) {
      Catalog.updateFence(session, deleting);
      if (!TableDdl.dropOrDefer(session, deleting, delayMillis, beforeDrop)) {
        return false;
      }
      Catalog.markFenceDeleted(session, deleting.id());
      return true;
    }
    return false;
  }

  /** Continues a deletion by dropping the relations that are due, unless they are in use. */
  static DropAttempt resumeDelete(Session session, StoredTable deleting, Runnable beforeDrop)
      throws SQLException {
    boolean dropped = delete(session, deleting, 0, beforeDrop);
    DropAttempt attempt =
        dropped ? DropAttempt.COMPLETE : PendingDrops.drop(session, deleting.id());
    if (!dropped && attempt.isComplete()) {
      Catalog.markFenceDeleted(session, deleting.id());
    }
    return attempt;
  }
}
