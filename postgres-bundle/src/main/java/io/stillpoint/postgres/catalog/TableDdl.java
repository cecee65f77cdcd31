package io.stillpoint.postgres.catalog;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.support.drop.DropAttempt;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Creates, alters and deletes tables and their relations within the caller's transaction. The lock
 * order is the table's catalog row first and then, if writers must be excluded, its items relation.
 */
final class TableDdl {
  /** Limits each lock wait of a definition change, because new writers queue behind it. */
  private static final String SHORT_LOCK_TIMEOUT = "SET LOCAL lock_timeout = '500ms'";

  private static final String DUPLICATE_TABLE = "42P07";

  private TableDdl() {}

  static StoredTable create(Session session, NewTable table) throws SQLException {
    Optional<StoredTable> existing = Catalog.find(session, table.id(), false);
    if (existing.isPresent()) {
      return existing.get();
    }
    StoredTable created = StoredTable.created(table);
    if (!Catalog.insert(session, created)) {
      // The ID or name is taken. If it is the ID, a concurrent attempt at the same creation
      // succeeded.
      return Catalog.find(session, table.id(), false).orElseThrow(() -> inUse(table.name()));
    }
    createRelations(session, created);
    return created;
  }

  static TableInUseException inUse(String name) {
    return new TableInUseException("Table already exists: " + name);
  }

  static TableNotFoundException notFound(TableId id) {
    return new TableNotFoundException("no table " + id);
  }

  /**
   * Creates the relations of a new table.
   *
   * @throws TableInUseException if a restore left orphans with the table's ID. They may hold the
   *     only copy of some items, so only an operator may drop them.
   */
  static void createRelations(Session session, StoredTable table) throws SQLException {
    try {
      for (String relation : Relation.names(table.id(), table.spaces())) {
        createRelation(session, relation);
      }
    } catch (SQLException e) {
      if (DUPLICATE_TABLE.equals(e.getSQLState())) {
        throw inUse(table.name());
      }
      throw e;
    }
  }

  private static void createRelation(Session session, String relation) throws SQLException {
    for (String statement : Relation.createStatements(relation)) {
      session.execute(statement);
    }
  }

  /** Creates an empty index relation. A restore may have left one with the same name. */
  private static void replaceRelation(Session session, String relation) throws SQLException {
    PendingDrops.cancel(session, relation);
    session.execute("DROP TABLE IF EXISTS " + relation);
    createRelation(session, relation);
  }

  static StoredTable alter(
      Session session, TableId id, long expected, Bytes document, Set<Integer> spaces)
      throws SQLException {
    session.execute(SHORT_LOCK_TIMEOUT);
    StoredTable table = Catalog.find(session, id, true).orElseThrow(() -> notFound(id));
    StoredTable altered = table.altered(expected, document, spaces);
    List<String> dropped = changeRelations(session, table.spaces(), altered);
    Catalog.update(session, altered);
    Catalog.scheduleDrop(session, id, dropped, 0);
    return altered;
  }

  /** Calls {@link #changeRelations} with a short lock timeout. */
  static List<String> changeRelationsWithTimeout(
      Session session, Set<Integer> currentSpaces, StoredTable altered) throws SQLException {
    session.execute(SHORT_LOCK_TIMEOUT);
    return changeRelations(session, currentSpaces, altered);
  }

  /**
   * Creates the relations that a new definition adds, and blocks writers until the transaction
   * ends.
   *
   * @return the relations that are no longer needed, which the caller must schedule for dropping
   */
  private static List<String> changeRelations(
      Session session, Set<Integer> currentSpaces, StoredTable altered) throws SQLException {
    TableId id = altered.id();
    List<String> before = Relation.names(id, currentSpaces);
    List<String> after = Relation.names(id, altered.spaces());
    for (String relation : after) {
      if (!before.contains(relation)) {
        replaceRelation(session, relation);
      }
    }
    String items = Relation.items(id);
    BlockingSession.cancelIndexBuilds(session, List.of(items));
    if (BlockingSession.find(session, List.of(items)).stream().anyMatch(BlockingSession::yields)) {
      // Autovacuum can run for hours, and the short timeout expires before PostgreSQL would cancel
      // it. Wait longer first, in a lock mode that does not block writers.
      session.execute("SET LOCAL lock_timeout = " + BlockingSession.yieldMillis(session));
      session.execute("LOCK TABLE " + items + " IN SHARE UPDATE EXCLUSIVE MODE");
      session.execute(SHORT_LOCK_TIMEOUT);
    }
    // Writers lock this relation before reading the fence, so this waits for all that saw the old
    // revision.
    session.execute("LOCK TABLE " + items + " IN SHARE ROW EXCLUSIVE MODE");
    List<String> dropped = new ArrayList<>(before);
    dropped.removeAll(after);
    return dropped;
  }

  /**
   * Deletes a table if it is still at the expected revision. If its relations cannot be dropped
   * now, the table becomes DELETING and the poller finishes the deletion.
   *
   * @param delayMillis the minimum time in state DELETING; 0 allows an immediate drop
   * @param beforeDrop see {@link #dropOrDefer}
   * @return the DELETING table, or null if the deletion is complete
   */
  static @Nullable StoredTable delete(
      Session session, TableRevision expected, long delayMillis, Runnable beforeDrop)
      throws SQLException {
    TableId id = expected.table();
    StoredTable table = Catalog.find(session, id, true).orElseThrow(() -> notFound(id));
    if (table.state() == TableState.DELETING) {
      return table;
    }
    StoredTable deleting = table.deleting(expected.revision());
    Catalog.update(session, deleting);
    if (dropOrDefer(session, deleting, delayMillis, beforeDrop)) {
      Catalog.remove(session, id);
      return null;
    }
    return deleting;
  }

  /**
   * Drops a table's relations now if there is no delay and their locks are granted promptly.
   * Otherwise defers the drop to the poller.
   *
   * @param beforeDrop a test hook that runs between the check for readers and the drop
   * @return whether all the table's relations have been dropped
   */
  static boolean dropOrDefer(
      Session session, StoredTable table, long delayMillis, Runnable beforeDrop)
      throws SQLException {
    TableId id = table.id();
    List<String> relations = Relation.names(id, table.spaces());
    if (delayMillis == 0 && !BlockingSession.hasReader(session, relations)) {
      beforeDrop.run();
      if (RelationDrops.tryDrop(session, relations) == DropAttempt.Result.DROPPED) {
        // The relation of a previously deleted index may still be waiting to be dropped.
        return PendingDrops.checkRemaining(session, id).isComplete();
      }
    }
    Catalog.scheduleDrop(session, id, relations, delayMillis);
    return false;
  }

  /** Records the deployment ID unless one is stored, and returns the stored ID. */
  static String join(Session session, String deployment) throws SQLException {
    session.update("INSERT INTO meta VALUES ('cluster', ?) ON CONFLICT DO NOTHING", deployment);
    String sql = "SELECT value FROM meta WHERE name = 'cluster'";
    return session.find(sql, row -> row.getString(1)).orElseThrow();
  }
}
