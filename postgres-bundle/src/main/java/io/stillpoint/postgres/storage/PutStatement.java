package io.stillpoint.postgres.storage;

import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.database.Session;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Writes several unconditional puts to one table's items in a single statement.
 *
 * <p>Like {@link SingleWrite}, it checks the fence under the items relation's lock and takes shared
 * {@link LockStripes}. It skips a put whose stripe is busy. It does wait for the table-wide lock of
 * a large batch: if all puts were skipped, each would wait on its own connection and exhaust the
 * pool.
 */
final class PutStatement {
  private final TableRevision table;
  private final Relation relation;
  private final List<RowStatements.Row> rows;

  /** Creates a statement for rows with distinct keys. */
  PutStatement(TableRevision table, List<RowStatements.Row> rows) {
    this.table = table;
    relation = Relation.of(table.table(), Spaces.ITEMS);
    // All batches write rows in key order to avoid deadlocks.
    this.rows = rows.stream().sorted(Comparator.comparing(RowStatements.Row::key)).toList();
  }

  /** Runs the statement and returns the write IDs of the rows written. */
  Set<WriteId> run(Session session) throws SQLException {
    String sql =
        RowStatements.put(
                relation.name(),
                ", ?::bigint[]",
                ", s",
                " WHERE pg_advisory_xact_lock_shared(?) IS NOT NULL"
                    + " AND pg_try_advisory_xact_lock_shared(k.s) AND EXISTS (SELECT FROM fence f"
                    + " WHERE f.table_id = ? AND f.revision = ? AND f.state = 'LIVE')")
            + " RETURNING w";
    try (PreparedStatement put = session.prepare(sql)) {
      int index = RowStatements.bindPut(session, put, 1, rows);
      put.setArray(
          index++,
          session.array(
              "int8",
              rows.stream()
                  .map(row -> LockStripes.keyLock(table.table(), relation, row.key()))
                  .toArray()));
      put.setLong(index++, LockStripes.tableLock(table.table()));
      put.setObject(index++, table.table().value());
      put.setLong(index, table.revision());
      Set<WriteId> written = new HashSet<>();
      try (ResultSet ids = put.executeQuery()) {
        while (ids.next()) {
          written.add(WriteId.of(ids.getBytes(1)));
        }
      }
      return written;
    }
  }
}
