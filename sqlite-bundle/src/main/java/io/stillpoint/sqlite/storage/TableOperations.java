package io.stillpoint.sqlite.storage;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.sqlite.database.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Set;

/**
 * Creates, alters and deletes tables on the writer thread. Rejections are returned instead of
 * thrown, because the writer treats an exception as an internal failure.
 */
final class TableOperations {
  /** Either an operation's value or the exception that rejects it. */
  sealed interface Result<T> {
    static <T> Result<T> of(T value) {
      return new Accepted<>(value);
    }

    static <T> Result<T> rejected(StorageException rejection) {
      return new Rejected<>(rejection);
    }

    T orThrow();
  }

  private record Accepted<T>(T value) implements Result<T> {
    @Override
    public T orThrow() {
      return value;
    }
  }

  private record Rejected<T>(StorageException rejection) implements Result<T> {
    @Override
    public T orThrow() {
      throw rejection;
    }
  }

  private final Catalog catalog;

  TableOperations(Catalog catalog) {
    this.catalog = catalog;
  }

  Result<StoredTable> create(Connection connection, NewTable table) throws SQLException {
    TableRow existing = catalog.current(table.id());
    if (existing != null) {
      return Result.of(existing.table());
    }
    if (catalog.findByName(table.account(), table.name()) != null) {
      return Result.rejected(new TableInUseException("Table already exists: " + table.name()));
    }
    TableRow row = catalog.insert(connection, StoredTable.created(table));
    for (Relation relation : row.relations()) {
      connection.changeSchema(relation.createSql());
    }
    return Result.of(row.table());
  }

  Result<StoredTable> alter(
      Connection connection, TableId id, long expected, Bytes document, Set<Integer> spaces)
      throws SQLException {
    TableRow row = catalog.current(id);
    if (row == null) {
      return Result.rejected(new TableNotFoundException("Table not found: " + id));
    }
    StoredTable altered;
    try {
      altered = row.table().altered(expected, document, spaces);
    } catch (StorageException e) {
      return Result.rejected(e);
    }
    Set<Relation> before = row.relations();
    Set<Relation> after = new TableRow(row.number(), altered).relations();
    for (Relation relation : after) {
      if (!before.contains(relation)) {
        connection.changeSchema(relation.createSql());
      }
    }
    for (Relation relation : before) {
      if (!after.contains(relation)) {
        scheduleReclaim(connection, row, relation);
      }
    }
    return Result.of(catalog.update(connection, row, altered).table());
  }

  /**
   * Deletes a table if it has the expected revision. A small table can be dropped immediately;
   * otherwise it becomes DELETING and the {@link Reclaimer} removes it.
   *
   * @param allowSynchronous whether an immediate drop is allowed
   */
  Result<Optional<StoredTable>> delete(
      Connection connection, TableRevision planned, boolean allowSynchronous) throws SQLException {
    TableRow row = catalog.current(planned.table());
    if (row == null) {
      return Result.rejected(new TableNotFoundException("Table not found: " + planned.table()));
    }
    StoredTable table = row.table();
    if (table.state() == TableState.DELETING) {
      return Result.of(Optional.of(table));
    }
    StoredTable deleting;
    try {
      deleting = table.deleting(planned.revision());
    } catch (StaleRevisionException e) {
      return Result.rejected(e);
    }
    Set<Relation> relations = row.relations();
    if (allowSynchronous && areSmall(connection, relations)) {
      for (Relation relation : relations) {
        connection.changeSchema(relation.dropSql());
        new SegmentIndex(relation.name()).drop(connection);
      }
      catalog.remove(connection, row);
      return Result.of(Optional.empty());
    }
    for (Relation relation : relations) {
      scheduleReclaim(connection, row, relation);
    }
    return Result.of(Optional.of(catalog.update(connection, row, deleting).table()));
  }

  /** Returns whether the relations can be dropped within a few milliseconds. */
  private static boolean areSmall(Connection connection, Set<Relation> relations)
      throws SQLException {
    long entries = 0;
    long bytes = 0;
    for (Relation relation : relations) {
      try (ResultSet rows =
          connection
              .prepare(
                  "SELECT count(*), coalesce(sum(n), 0) FROM (SELECT length(v) AS n FROM "
                      + relation.name()
                      + " LIMIT 1001)")
              .executeQuery()) {
        rows.next();
        entries += rows.getLong(1);
        bytes += rows.getLong(2);
      }
    }
    return entries <= 1000 && bytes <= 4 << 20;
  }

  private static void scheduleReclaim(Connection connection, TableRow row, Relation relation)
      throws SQLException {
    connection.update("INSERT INTO reclaim VALUES (?, ?)", relation.name(), row.number());
  }
}
