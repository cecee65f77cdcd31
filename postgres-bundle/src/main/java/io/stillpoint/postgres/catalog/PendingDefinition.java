package io.stillpoint.postgres.catalog;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.postgres.database.Session;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * A definition change that is recorded in the catalog database but not yet applied to the table's
 * row (separate layout only). It takes effect as soon as the fence in the data database reaches its
 * revision.
 *
 * @param transactionId the row's {@code xmin}, which changes when another caller resumes the change
 */
record PendingDefinition(long revision, Set<Integer> spaces, Bytes document, String transactionId) {
  /** Returns whether the table is LIVE and its row has an earlier revision. */
  boolean isNewerThan(StoredTable row) {
    return row.state() == TableState.LIVE && row.revision() < revision;
  }

  /** Returns a copy of the table with this definition. */
  StoredTable applyTo(StoredTable table) {
    return new StoredTable(
        table.id(), table.account(), table.name(), revision, table.state(), spaces, document);
  }

  /** Returns the table's pending definition, or null if it has none. */
  static PendingDefinition find(Session session, TableId table) throws SQLException {
    try (PreparedStatement select =
        session.prepare(
            "SELECT revision, spaces, document, xmin::text FROM pending WHERE table_id = ?")) {
      select.setObject(1, table.value());
      try (ResultSet rows = select.executeQuery()) {
        return rows.next() ? read(rows) : null;
      }
    }
  }

  private static PendingDefinition read(ResultSet row) throws SQLException {
    return new PendingDefinition(
        row.getLong(1),
        Catalog.spaces(row.getArray(2)),
        Bytes.wrap(row.getBytes(3)),
        row.getString(4));
  }

  /** Returns the tables that have a pending definition. */
  static List<TableId> tables(Session session) throws SQLException {
    List<TableId> tables = new ArrayList<>();
    try (PreparedStatement select = session.prepare("SELECT table_id FROM pending");
        ResultSet rows = select.executeQuery()) {
      while (rows.next()) {
        tables.add(new TableId(rows.getObject(1, UUID.class)));
      }
    }
    return tables;
  }

  /** Records a pending definition and returns the row's {@code xmin}. */
  static String insert(Session session, StoredTable altered) throws SQLException {
    try (PreparedStatement insert =
        session.prepare("INSERT INTO pending VALUES (?, ?, ?, ?) RETURNING xmin::text")) {
      insert.setObject(1, altered.id().value());
      insert.setLong(2, altered.revision());
      insert.setArray(3, Catalog.spaces(session, altered));
      insert.setBytes(4, altered.document().array());
      try (ResultSet rows = insert.executeQuery()) {
        rows.next();
        return rows.getString(1);
      }
    }
  }

  /**
   * Changes the row's {@code xmin}, which tells the original caller that the change has been
   * resumed.
   */
  static Void touch(Session session, TableId table) throws SQLException {
    try (PreparedStatement update =
        session.prepare("UPDATE pending SET revision = revision WHERE table_id = ?")) {
      update.setObject(1, table.value());
      update.executeUpdate();
    }
    return null;
  }

  static void remove(Session session, TableId table) throws SQLException {
    try (PreparedStatement delete = session.prepare("DELETE FROM pending WHERE table_id = ?")) {
      delete.setObject(1, table.value());
      delete.executeUpdate();
    }
  }
}
