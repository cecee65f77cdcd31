package io.stillpoint.postgres.catalog;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.postgres.database.Session;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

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

  /** Returns the table's pending definition, or empty if it has none. */
  static Optional<PendingDefinition> find(Session session, TableId table) throws SQLException {
    String sql = "SELECT revision, spaces, document, xmin::text FROM pending WHERE table_id = ?";
    return session.find(sql, PendingDefinition::read, table.value());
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
    return session.list("SELECT table_id FROM pending", Catalog::id);
  }

  /** Records a pending definition and returns the row's {@code xmin}. */
  static String insert(Session session, StoredTable altered) throws SQLException {
    return session
        .find(
            "INSERT INTO pending VALUES (?, ?, ?, ?) RETURNING xmin::text",
            row -> row.getString(1),
            altered.id().value(),
            altered.revision(),
            Catalog.spaces(session, altered),
            altered.document())
        .orElseThrow();
  }

  /**
   * Changes the row's {@code xmin}, which tells the original caller that the change has been
   * resumed.
   */
  static Void touch(Session session, TableId table) throws SQLException {
    session.update("UPDATE pending SET revision = revision WHERE table_id = ?", table.value());
    return null;
  }

  static void remove(Session session, TableId table) throws SQLException {
    session.update("DELETE FROM pending WHERE table_id = ?", table.value());
  }
}
