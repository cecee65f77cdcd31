package io.stillpoint.sqlite.snapshot;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.sqlite.database.Connection;
import io.stillpoint.sqlite.storage.Relation;
import io.stillpoint.sqlite.storage.Rows;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Queries one space page by page, using keyset pagination. */
record PageQuery(TableId table, int space, Relation relation, PageOrder order) {
  /**
   * A page of entries.
   *
   * @param last the position to resume after; null if the space is empty
   * @param more whether more entries follow
   */
  record Page(Queue<Entry> entries, PageOrder.@Nullable Position last, boolean more) {}

  /**
   * Reads a page with one statement. It selects one extra row to learn whether more follow.
   *
   * @param after null for the first page
   */
  Page read(Connection connection, PageOrder.@Nullable Position after, PageBounds bounds)
      throws SQLException {
    PreparedStatement select = connection.prepare(sql(after != null));
    order.bind(select, 1, relation, after);
    int index = 2;
    if (order == PageOrder.ROWID && relation.upperBound() != null) {
      select.setBytes(index++, relation.lowerBound());
    }
    if (relation.upperBound() != null) {
      select.setBytes(index++, relation.upperBound());
    }
    select.setLong(index, bounds.entries() + 1L);
    Queue<Entry> entries = new ArrayDeque<>();
    long bytes = 0;
    PageOrder.Position last = after;
    try (ResultSet rows = select.executeQuery()) {
      while (rows.next()) {
        if (entries.size() == bounds.entries() || bytes >= bounds.bytes()) {
          return new Page(entries, last, true);
        }
        byte[] key = Rows.bytes(rows, 2);
        Entry entry = Rows.entry(rows, 3, new ReadKey(table, space, relation.entryKey(key)));
        last = new PageOrder.Position(Bytes.wrap(key), rows.getLong(1));
        entries.add(entry);
        bytes += key.length + entry.value().length();
      }
    }
    return new Page(entries, last, false);
  }

  private String sql(boolean resuming) {
    StringBuilder sql =
        new StringBuilder("SELECT rowid, k, w, h, v FROM ")
            .append(relation.name())
            .append(" WHERE ")
            .append(order.where(resuming));
    if (relation.upperBound() != null) {
      sql.append(order == PageOrder.ROWID ? " AND k >= ? AND k < ?" : " AND k < ?");
    }
    return sql.append(" ORDER BY ").append(order.column()).append(" LIMIT ?").toString();
  }

  /**
   * Returns whether {@code k} has a unique, binary, ascending index that the query planner uses.
   * Without one, reading in key order would sort the relation for every page (SNAP-5).
   */
  static boolean isKeyOrdered(Connection connection, Relation relation) throws SQLException {
    String sql =
        "SELECT count(*), min(c.name = 'k' AND c.coll = 'BINARY' AND NOT c.\"desc\")"
            + " FROM pragma_index_list(?) i, pragma_index_xinfo(i.name) c"
            + " WHERE i.\"unique\" AND NOT i.partial AND c.key GROUP BY i.name";
    List<Boolean> usable =
        connection.list(
            sql, index -> index.getInt(1) == 1 && index.getInt(2) == 1, relation.name());
    return usable.contains(true) && !needsSort(connection, relation);
  }

  /** SQLite describes a query plan only as text. */
  private static boolean needsSort(Connection connection, Relation relation) throws SQLException {
    String sql =
        "EXPLAIN QUERY PLAN SELECT rowid, k, w, v FROM "
            + relation.name()
            + " WHERE k > x'00' ORDER BY k LIMIT 1";
    return connection.list(sql, step -> step.getString(4).contains("TEMP B-TREE")).contains(true);
  }
}
