package io.stillpoint.postgres.catalog;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.postgres.database.Session;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * The revision fence of a table: a row that every read and write joins to verify that the caller's
 * table definition is current.
 *
 * <p>After a delete the row remains as a deleted-table record, so a delayed create cannot resurrect
 * the table. Only a create with a higher revision can reuse the ID.
 *
 * @param revision the current revision, or 0 if the table does not exist
 * @param state the current state, or null if the table does not exist
 */
public record Fence(TableId table, long revision, @Nullable TableState state) {

  /** The columns that {@link #of} reads. The statement must use the alias {@code f}. */
  public static final String COLUMNS = "f.revision, f.state";

  /**
   * Inserts a fence, or replaces a deleted-table record with a lower revision. Parameters: table
   * ID, revision, state, spaces.
   */
  static final String INSERT =
      "INSERT INTO fence AS old VALUES (?, ?, ?, ?) ON CONFLICT (table_id) DO UPDATE"
          + " SET revision = EXCLUDED.revision, state = EXCLUDED.state, spaces = EXCLUDED.spaces"
          + " WHERE old.state = 'GONE' AND old.revision < EXCLUDED.revision";

  /** Reads a fence from two consecutive columns, starting at {@code column}. */
  public static Fence of(TableId table, ResultSet row, int column) throws SQLException {
    String state = row.getString(column + 1);
    return state == null || RowState.valueOf(state) == RowState.GONE
        ? none(table)
        : new Fence(table, row.getLong(column), TableState.valueOf(state));
  }

  /** Returns the fence of a table that does not exist. */
  public static Fence none(TableId table) {
    return new Fence(table, 0, null);
  }

  /** Reads a table's fence without locking it. */
  public static Fence find(Session session, TableId table) throws SQLException {
    return find(session, table, "");
  }

  static Fence find(Session session, TableId table, String lockingClause) throws SQLException {
    String sql = "SELECT " + COLUMNS + " FROM fence f WHERE f.table_id = ?" + lockingClause;
    return session.find(sql, row -> of(table, row, 1), table.value()).orElse(none(table));
  }

  /** Returns whether the table is LIVE at the expected revision. */
  public boolean admits(TableRevision expected) {
    return state == TableState.LIVE && revision == expected.revision();
  }

  /**
   * Validates a request against this fence.
   *
   * @param hasSpaces whether the table has all the requested spaces
   * @throws StaleRevisionException unless the table is LIVE at the expected revision
   * @throws InternalException if a space is missing although the revision matches, which is a bug
   *     in the caller
   */
  public void require(TableRevision expected, boolean hasSpaces) {
    if (!admits(expected)) {
      throw stale(expected);
    }
    if (!hasSpaces) {
      throw new InternalException("table " + table + " has no such space");
    }
  }

  /** Returns the exception for a read or load that this fence does not admit. */
  public StaleRevisionException stale(TableRevision expected) {
    return new StaleRevisionException(
        "table " + table + " is not at revision " + expected.revision(), revision);
  }

  /** Returns the outcome of a batch that this fence does not admit. */
  public CommitOutcome.Stale staleOutcome() {
    return new CommitOutcome.Stale(table, revision, state);
  }
}
