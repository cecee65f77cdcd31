package io.stillpoint.sqlite.storage;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.sqlite.database.Connection;
import io.stillpoint.sqlite.database.Database;
import io.stillpoint.support.concurrent.Lookups;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Stores the instance's table metadata and caches it in memory. The cache is authoritative, because
 * the file has one owner and one writer thread. The writer updates a working copy during a
 * transaction, and publishes it after the commit, before callers are acknowledged.
 */
final class Catalog implements Database.TransactionListener {
  private volatile Map<TableId, TableRow> committed;
  private Map<TableId, TableRow> working;
  private boolean changed;

  /** The last result of {@link #sorted}, and the value of {@link #committed} that it is for. */
  private record Sorted(Map<TableId, TableRow> rows, List<StoredTable> tables) {}

  private volatile Sorted sorted = new Sorted(Map.of(), List.of());

  private Catalog(Map<TableId, TableRow> rows) {
    committed = Map.copyOf(rows);
    working = new HashMap<>(rows);
  }

  static Catalog load(Connection connection) throws SQLException {
    return new Catalog(readRows(connection));
  }

  private static Map<TableId, TableRow> readRows(Connection connection) throws SQLException {
    Map<TableId, TableRow> rows = new HashMap<>();
    connection.list(TableRow.SELECT, TableRow::of).forEach(row -> rows.put(row.table().id(), row));
    return rows;
  }

  private static String formatSpaces(Set<Integer> spaces) {
    return new TreeSet<>(spaces).stream().map(String::valueOf).collect(Collectors.joining(","));
  }

  /** Returns the committed tables. Thread-safe. */
  Map<TableId, TableRow> committed() {
    return committed;
  }

  /** Returns the committed tables by account and name. Thread-safe. */
  List<StoredTable> sorted() {
    Map<TableId, TableRow> rows = committed;
    Sorted last = sorted;
    if (!last.rows().equals(rows)) {
      Comparator<StoredTable> order =
          Comparator.comparing((StoredTable table) -> Bytes.utf8(table.account()))
              .thenComparing(table -> Bytes.utf8(table.name()));
      last = new Sorted(rows, rows.values().stream().map(TableRow::table).sorted(order).toList());
      sorted = last;
    }
    return last.tables();
  }

  /** Returns a table as the open transaction sees it, or null. Writer thread only. */
  @Nullable TableRow current(TableId id) {
    return working.get(id);
  }

  /** Returns why the open transaction rejects a revision, or null if not. Writer thread only. */
  CommitOutcome.@Nullable Stale fence(TableRevision planned) {
    TableRow row = current(planned.table());
    return planned.fence(row == null ? null : row.table());
  }

  /** Returns a table whose revision the open transaction has checked. Writer thread only. */
  TableRow require(TableId id) {
    return Lookups.require(working, id);
  }

  /** Returns the table with this name, or null. Writer thread only. */
  @Nullable TableRow findByName(String account, String name) {
    for (TableRow row : working.values()) {
      if (row.table().account().equals(account) && row.table().name().equals(name)) {
        return row;
      }
    }
    return null;
  }

  /** Adds a table. Writer thread only. */
  TableRow insert(Connection connection, StoredTable table) throws SQLException {
    long number =
        connection
            .find(
                "INSERT INTO tables (id, account, name, revision, state, spaces, document)"
                    + " VALUES (?, ?, ?, ?, ?, ?, ?) RETURNING number",
                result -> result.getLong(1),
                table.id().toString(),
                table.account(),
                table.name(),
                table.revision(),
                table.state().name(),
                formatSpaces(table.spaces()),
                table.document())
            .orElseThrow();
    TableRow row = new TableRow(number, table);
    working.put(table.id(), row);
    changed = true;
    return row;
  }

  /** Replaces a table's row. Writer thread only. */
  TableRow update(Connection connection, TableRow row, StoredTable table) throws SQLException {
    connection.update(
        "UPDATE tables SET revision = ?, state = ?, spaces = ?, document = ? WHERE number = ?",
        table.revision(),
        table.state().name(),
        formatSpaces(table.spaces()),
        table.document(),
        row.number());
    TableRow updated = new TableRow(row.number(), table);
    working.put(table.id(), updated);
    changed = true;
    return updated;
  }

  /** Removes a table's row. Writer thread only. */
  void remove(Connection connection, TableRow row) throws SQLException {
    connection.update("DELETE FROM tables WHERE number = ?", row.number());
    working.remove(row.table().id());
    changed = true;
  }

  @Override
  public void operationUndone(Connection connection) throws SQLException {
    if (changed) {
      // Reload: the working copy may mix the undone changes with valid ones from the same group.
      working = readRows(connection);
    }
  }

  @Override
  public void transactionCommitted() {
    if (changed) {
      committed = Map.copyOf(working);
      changed = false;
    }
  }

  @Override
  public void transactionRolledBack() {
    if (changed) {
      working = new HashMap<>(committed);
      changed = false;
    }
  }
}
