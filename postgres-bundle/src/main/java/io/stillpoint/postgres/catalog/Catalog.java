package io.stillpoint.postgres.catalog;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.postgres.database.Session;
import java.sql.Array;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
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

  private static final String SELECT =
      "SELECT " + COLUMNS + " FROM tables WHERE state <> '" + RowState.CREATING + "'";

  private Catalog() {}

  /**
   * Returns the table with this ID, or empty if there is none.
   *
   * @param lock whether to lock the row until the transaction ends
   */
  static Optional<StoredTable> find(Session session, TableId id, boolean lock) throws SQLException {
    String sql = SELECT + " AND id = ?" + (lock ? " FOR UPDATE" : "");
    return session.find(sql, Catalog::table, id.value());
  }

  /** Returns all tables, ordered by account and name. */
  static List<StoredTable> all(Session session) throws SQLException {
    return session.list(SELECT + " ORDER BY account, name", Catalog::table);
  }

  static StoredTable table(ResultSet row) throws SQLException {
    return new StoredTable(
        id(row),
        row.getString(2),
        row.getString(3),
        row.getLong(4),
        TableState.valueOf(row.getString(5)),
        spaces(row.getArray(6)),
        Bytes.wrap(row.getBytes(7)));
  }

  /** Reads a table's ID from the first column. */
  static TableId id(ResultSet row) throws SQLException {
    return new TableId(row.getObject(1, UUID.class));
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
    String sql =
        "WITH f AS ("
            + Fence.INSERT
            + " RETURNING table_id)"
            + " INSERT INTO tables (id, account, name, revision, state, spaces, document)"
            + " SELECT f.table_id, ?, ?, ?, ?, ?, ? FROM f ON CONFLICT DO NOTHING";
    String state = table.state().name();
    Array spaces = spaces(session, table);
    int rows =
        session.update(
            sql,
            table.id().value(),
            table.revision(),
            state,
            spaces,
            table.account(),
            table.name(),
            table.revision(),
            state,
            spaces,
            table.document());
    return rows == 1;
  }

  /** Updates both the table's row and its fence. */
  static void update(Session session, StoredTable table) throws SQLException {
    updateRow(session, table);
    updateFence(session, table);
  }

  static void updateRow(Session session, StoredTable table) throws SQLException {
    session.update(
        "UPDATE tables SET revision = ?, state = ?, spaces = ?, document = ? WHERE id = ?",
        table.revision(),
        table.state().name(),
        spaces(session, table),
        table.document(),
        table.id().value());
  }

  static void updateFence(Session session, StoredTable table) throws SQLException {
    session.update(
        "UPDATE fence SET revision = ?, state = ?, spaces = ? WHERE table_id = ?",
        table.revision(),
        table.state().name(),
        spaces(session, table),
        table.id().value());
  }

  /** Deletes the table's row and leaves its fence as a deleted-table record. */
  static void remove(Session session, TableId id) throws SQLException {
    removeRow(session, id);
    markFenceDeleted(session, id);
  }

  static void removeRow(Session session, TableId id) throws SQLException {
    session.update("DELETE FROM tables WHERE id = ?", id.value());
  }

  /** Turns the table's fence into a deleted-table record. */
  static void markFenceDeleted(Session session, TableId id) throws SQLException {
    session.update(
        "UPDATE fence SET state = ?, spaces = '{}' WHERE table_id = ?",
        RowState.GONE.name(),
        id.value());
  }

  /** Queues relations for the poller to drop after the delay. */
  static void scheduleDrop(Session session, TableId id, List<String> relations, long delayMillis)
      throws SQLException {
    if (relations.isEmpty()) {
      return;
    }
    session.update(
        "INSERT INTO reclaim SELECT r, ?, clock_timestamp() + ? * interval '1 millisecond'"
            + " FROM unnest(?::text[]) AS r ON CONFLICT DO NOTHING",
        id.value(),
        delayMillis,
        session.textArray(relations));
  }
}
