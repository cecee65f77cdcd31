package io.stillpoint.postgres.catalog;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.postgres.database.Session;
import java.sql.Array;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Reads and writes the bookkeeping rows of tables, within the caller's transaction: {@code tables}
 * (definitions), {@code fence} (see {@link Fence}) and {@code reclaim} (relations waiting to be
 * dropped).
 */
final class Catalog {
  /** The columns that {@link #table} reads. */
  static final String COLUMNS = "id, account, name, revision, state, spaces, document";

  /**
   * The state of a row that only reserves a table's ID and name. Lookups treat such a table as
   * absent.
   */
  static final String CREATING = "CREATING";

  private static final String SELECT =
      "SELECT " + COLUMNS + " FROM tables WHERE state <> '" + CREATING + "'";

  private Catalog() {}

  /**
   * Returns the table with this ID, or null if there is none.
   *
   * @param lock whether to lock the row until the transaction ends
   */
  static StoredTable find(Session session, TableId id, boolean lock) throws SQLException {
    try (PreparedStatement select =
        session.prepare(SELECT + " AND id = ?" + (lock ? " FOR UPDATE" : ""))) {
      select.setObject(1, id.value());
      try (ResultSet rows = select.executeQuery()) {
        return rows.next() ? table(rows) : null;
      }
    }
  }

  /** Returns all tables, ordered by account and name. */
  static List<StoredTable> all(Session session) throws SQLException {
    try (PreparedStatement select = session.prepare(SELECT + " ORDER BY account, name");
        ResultSet rows = select.executeQuery()) {
      List<StoredTable> tables = new ArrayList<>();
      while (rows.next()) {
        tables.add(table(rows));
      }
      return tables;
    }
  }

  static StoredTable table(ResultSet row) throws SQLException {
    return new StoredTable(
        new TableId(row.getObject(1, UUID.class)),
        row.getString(2),
        row.getString(3),
        row.getLong(4),
        TableState.valueOf(row.getString(5)),
        spaces(row.getArray(6)),
        Bytes.wrap(row.getBytes(7)));
  }

  static Set<Integer> spaces(Array stored) throws SQLException {
    Set<Integer> spaces = new TreeSet<>();
    for (Object space : (Object[]) stored.getArray()) {
      spaces.add((Integer) space);
    }
    return spaces;
  }

  static Array spaces(Session session, StoredTable table) throws SQLException {
    return session.array("int4", new TreeSet<>(table.spaces()).toArray());
  }

  /** Inserts a table's row and fence. Returns false if the ID or name is unavailable. */
  static boolean insert(Session session, StoredTable table) throws SQLException {
    try (PreparedStatement insert =
        session.prepare(
            "WITH f AS ("
                + Fence.INSERT
                + " RETURNING table_id)"
                + " INSERT INTO tables (id, account, name, revision, state, spaces, document)"
                + " SELECT f.table_id, ?, ?, ?, ?, ?, ? FROM f ON CONFLICT DO NOTHING")) {
      insert.setObject(1, table.id().value());
      insert.setLong(2, table.revision());
      insert.setString(3, table.state().name());
      insert.setArray(4, spaces(session, table));
      insert.setString(5, table.account());
      insert.setString(6, table.name());
      insert.setLong(7, table.revision());
      insert.setString(8, table.state().name());
      insert.setArray(9, spaces(session, table));
      insert.setBytes(10, table.document().array());
      return insert.executeUpdate() == 1;
    }
  }

  /** Updates both the table's row and its fence. */
  static void update(Session session, StoredTable table) throws SQLException {
    updateRow(session, table);
    updateFence(session, table);
  }

  static void updateRow(Session session, StoredTable table) throws SQLException {
    try (PreparedStatement update =
        session.prepare(
            "UPDATE tables SET revision = ?, state = ?, spaces = ?, document = ? WHERE id = ?")) {
      update.setLong(1, table.revision());
      update.setString(2, table.state().name());
      update.setArray(3, spaces(session, table));
      update.setBytes(4, table.document().array());
      update.setObject(5, table.id().value());
      update.executeUpdate();
    }
  }

  static void updateFence(Session session, StoredTable table) throws SQLException {
    try (PreparedStatement update =
        session.prepare(
            "UPDATE fence SET revision = ?, state = ?, spaces = ? WHERE table_id = ?")) {
      update.setLong(1, table.revision());
      update.setString(2, table.state().name());
      update.setArray(3, spaces(session, table));
      update.setObject(4, table.id().value());
      update.executeUpdate();
    }
  }

  /** Deletes the table's row and leaves its fence as a deleted-table record. */
  static void remove(Session session, TableId id) throws SQLException {
    removeRow(session, id);
    markFenceDeleted(session, id);
  }

  static void removeRow(Session session, TableId id) throws SQLException {
    try (PreparedStatement delete = session.prepare("DELETE FROM tables WHERE id = ?")) {
      delete.setObject(1, id.value());
      delete.executeUpdate();
    }
  }

  /** Turns the table's fence into a deleted-table record. */
  static void markFenceDeleted(Session session, TableId id) throws SQLException {
    try (PreparedStatement update =
        session.prepare("UPDATE fence SET state = ?, spaces = '{}' WHERE table_id = ?")) {
      update.setString(1, Fence.GONE);
      update.setObject(2, id.value());
      update.executeUpdate();
    }
  }

  /** Queues relations for the poller to drop after the delay. */
  static void scheduleDrop(Session session, TableId id, List<String> relations, long delayMillis)
      throws SQLException {
    if (relations.isEmpty()) {
      return;
    }
    try (PreparedStatement insert =
        session.prepare(
            "INSERT INTO reclaim SELECT r, ?, clock_timestamp() + ? * interval '1 millisecond'"
                + " FROM unnest(?::text[]) AS r ON CONFLICT DO NOTHING")) {
      insert.setObject(1, id.value());
      insert.setLong(2, delayMillis);
      insert.setArray(3, session.array("text", relations.toArray()));
      insert.executeUpdate();
    }
  }
}
