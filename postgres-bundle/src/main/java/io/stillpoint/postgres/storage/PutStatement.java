package io.stillpoint.postgres.storage;

import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.postgres.database.Session;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Puts of items of one table, each without a look at what is there, as one statement. As {@link
 * SingleWrite} it sees the fence under the items' lock, and shares the keys' stripes; but it does
 * not wait for a stripe, and leaves its put out. For a large batch, which has all stripes, it
 * waits: left out, each put would wait on a connection of its own, and take them all from other
 * tables.
 */
final class PutStatement {
  private final TableRevision table;
  private final Relation relation;
  private final List<Rows.Row> rows;

  /**
   * @param rows no two of one key
   */
  PutStatement(TableRevision table, List<Rows.Row> rows) {
    this.table = table;
    relation = Relation.of(table.table(), Spaces.ITEMS);
    // In the order in which every batch writes them, so that no two wait for each other's rows.
    this.rows = rows.stream().sorted(Comparator.comparing(Rows.Row::key)).toList();
  }

  /** The ids of those that were written. */
  Set<WriteId> run(Session session) throws SQLException {
    String sql =
        Rows.put(
                relation.name(),
                ", ?::bigint[]",
                ", s",
                " WHERE pg_advisory_xact_lock_shared(?) IS NOT NULL"
                    + " AND pg_try_advisory_xact_lock_shared(k.s) AND EXISTS (SELECT FROM fence f"
                    + " WHERE f.table_id = ? AND f.revision = ? AND f.state = 'LIVE')")
            + " RETURNING w";
    try (PreparedStatement put = session.prepare(sql)) {
      int index = Rows.bindPut(session, put, 1, rows);
      put.setArray(
          index++,
          session.array(
              "int8",
              rows.stream().map(row -> Stripes.of(table.table(), relation, row.key())).toArray()));
      put.setLong(index++, Stripes.all(table.table()));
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
