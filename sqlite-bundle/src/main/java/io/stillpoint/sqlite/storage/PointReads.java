package io.stillpoint.sqlite.storage;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.sqlite.database.Connection;
import io.stillpoint.support.concurrent.Lookups;
import io.stillpoint.support.concurrent.ResultLimit;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;

/** Reads entries by key. Table revisions are checked in the same transaction as the read. */
final class PointReads {
  private final Catalog catalog;

  PointReads(Catalog catalog) {
    this.catalog = catalog;
  }

  /**
   * Reads one entry and the table revision in a single statement, which needs no explicit
   * transaction.
   */
  @Nullable Entry readOne(Connection connection, TableRevision table, ReadKey key)
      throws SQLException {
    TableRow row = row(table);
    try {
      return readOne(connection, table, row, key);
    } catch (SQLException e) {
      // A concurrent delete or alter may have dropped the relation before the cached catalog showed
      // it. Report that as a stale revision, not as a SQLite error.
      requireCurrent(connection, table);
      throw e;
    }
  }

  private static @Nullable Entry readOne(
      Connection connection, TableRevision table, TableRow row, ReadKey address)
      throws SQLException {
    Relation relation = row.relation(address.space());
    EntryKey key = address.key();
    PreparedStatement select =
        connection.prepare(
            "SELECT t.revision, t.state, e.w, e.h, e.v FROM tables t LEFT JOIN "
                + relation.name()
                + " e ON e.k = ? WHERE t.number = ?");
    select.setBytes(1, relation.key(key));
    select.setLong(2, row.number());
    try (ResultSet rows = select.executeQuery()) {
      requireCurrent(rows, table);
      return rows.getBytes(3) == null ? null : Rows.entry(rows, 3, address);
    }
  }

  /** A read that runs inside a transaction. */
  interface Body<T> {
    T run() throws SQLException;
  }

  /**
   * Runs a read in a new transaction after checking each table's revision. The first check fixes
   * the transaction's snapshot. After an error, {@code Database.read} rolls the transaction back.
   */
  <T> T withRevisionCheck(Connection connection, List<TableRevision> tables, Body<T> body)
      throws SQLException {
    connection.execute("BEGIN");
    for (TableRevision table : tables) {
      requireCurrent(connection, table);
    }
    T read = body.run();
    // ROLLBACK is equivalent to COMMIT here. It fails if the deadline check interrupts it.
    if (!connection.rollback()) {
      throw new SQLException(
          "interrupted while ending the read transaction",
          null,
          SQLiteErrorCode.SQLITE_INTERRUPT.code);
    }
    return read;
  }

  /** Reads several entries in one transaction. Missing entries are null. */
  List<Entry> readMany(Connection connection, List<TableRevision> tables, List<ReadKey> keys)
      throws SQLException {
    Map<TableId, TableRow> rows = new HashMap<>();
    for (TableRevision table : tables) {
      rows.put(table.table(), row(table));
    }
    return withRevisionCheck(
        connection,
        tables,
        () -> {
          List<Entry> entries = new ArrayList<>(keys.size());
          ResultLimit limit = new ResultLimit();
          for (ReadKey key : keys) {
            TableRow row = Lookups.require(rows, key.table());
            Entry entry = readEntry(connection, row, key.space(), key.key());
            limit.add(entry == null ? 0 : entry.value().length());
            entries.add(entry);
          }
          return entries;
        });
  }

  /** Returns an entry as the open transaction sees it, or null. */
  static @Nullable Entry readEntry(Connection connection, TableRow row, int space, EntryKey key)
      throws SQLException {
    Relation relation = row.relation(space);
    PreparedStatement select = connection.prepare(relation.selectSql());
    select.setBytes(1, relation.key(key));
    try (ResultSet rows = select.executeQuery()) {
      return rows.next() ? Rows.entry(rows, 1, new ReadKey(row.table().id(), space, key)) : null;
    }
  }

  /**
   * Returns the cached catalog row. Rejects a stale revision early; the check in SQL is
   * authoritative.
   */
  TableRow row(TableRevision table) {
    TableRow row = catalog.committed().get(table.table());
    if (row == null) {
      throw stale(table, 0);
    }
    if (row.table().revision() != table.revision()) {
      throw stale(table, row.table().revision());
    }
    return row;
  }

  /** Checks the table's revision and state inside the open transaction. */
  private void requireCurrent(Connection connection, TableRevision table) throws SQLException {
    PreparedStatement select =
        connection.prepare("SELECT revision, state FROM tables WHERE number = ?");
    select.setLong(1, row(table).number());
    try (ResultSet rows = select.executeQuery()) {
      requireCurrent(rows, table);
    }
  }

  private static void requireCurrent(ResultSet rows, TableRevision table) throws SQLException {
    if (!rows.next()) {
      throw stale(table, 0);
    }
    if (rows.getLong(1) != table.revision() || !TableState.LIVE.name().equals(rows.getString(2))) {
      throw stale(table, rows.getLong(1));
    }
  }

  private static StaleRevisionException stale(TableRevision table, long current) {
    return new StaleRevisionException(
        "table " + table.table() + " is not at revision " + table.revision(), current);
  }
}
