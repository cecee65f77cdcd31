package io.stillpoint.postgres.catalog;

import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.postgres.database.SqlErrors;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A table's definition at the point in time of a snapshot transaction.
 *
 * @param marker that point in time, as returned by {@code pg_current_snapshot()}
 */
public record PinnedTable(StoredTable table, String marker) {
  /**
   * Reads a table in the shared layout, or returns null if it does not exist. This must be the
   * transaction's first query, which fixes its point in time.
   */
  public static @Nullable PinnedTable find(Session session, String account, String name)
      throws SQLException {
    String sql =
        "SELECT "
            + Catalog.COLUMNS
            + ", pg_current_snapshot()::text FROM tables WHERE account = ? AND name = ? AND state <> '"
            + RowState.CREATING
            + "'";
    return session
        .find(sql, row -> new PinnedTable(Catalog.table(row), row.getString(8)), account, name)
        .orElse(null);
  }

  /**
   * Reads a table's fence in the separate layout, which fixes the transaction's point in time and
   * determines whether a pending definition is in effect.
   *
   * @param session the snapshot's session on the data database
   * @param row the catalog row, locked by the caller
   * @param pending the pending definition, or null
   * @return the table, or null if the data database does not have it
   */
  static @Nullable PinnedTable find(
      Session session, StoredTable row, @Nullable PendingDefinition pending) throws SQLException {
    try (PreparedStatement select =
        session.prepare(
            "SELECT "
                + Fence.COLUMNS
                + ", pg_current_snapshot()::text FROM fence f WHERE f.table_id = ?")) {
      select.setObject(1, row.id().value());
      try (ResultSet rows = select.executeQuery()) {
        if (!rows.next()) {
          return null;
        }
        Fence fence = Fence.of(row.id(), rows, 1);
        if (fence.state() == null) {
          return null;
        }
        StoredTable current =
            pending != null && fence.revision() >= pending.revision() ? pending.applyTo(row) : row;
        return new PinnedTable(current, rows.getString(3));
      }
    }
  }

  /**
   * Prevents the table's relations from being dropped until the transaction ends. DROP TABLE
   * ignores snapshots, so an index relation may already be missing.
   *
   * @return the spaces whose relations exist
   * @throws SQLException with SQLSTATE 42P01 if the items relation has been dropped
   */
  public Set<Integer> lock(Session session) throws SQLException {
    List<String> relations = Relation.names(table.id(), table.spaces());
    Set<String> locked = new HashSet<>();
    for (String relation : relations) {
      session.execute("SAVEPOINT lock");
      try {
        session.execute("LOCK TABLE " + relation + " IN ACCESS SHARE MODE");
        locked.add(relation);
      } catch (SQLException e) {
        if (!SqlErrors.isUndefinedRelation(e) || relation.equals(Relation.items(table.id()))) {
          throw e;
        }
        session.execute("ROLLBACK TO SAVEPOINT lock");
      }
    }
    Set<Integer> spaces = new HashSet<>(table.spaces());
    spaces.removeIf(space -> !locked.contains(Relation.of(table.id(), space).name()));
    return spaces;
  }
}
