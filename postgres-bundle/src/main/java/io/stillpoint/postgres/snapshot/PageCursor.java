package io.stillpoint.postgres.snapshot;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.postgres.storage.SpaceQuery;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;

/**
 * Reads a space in pages through a server-side cursor.
 *
 * <p>For a large value the cursor returns only its length and location. Those values are fetched
 * once the page is complete, which bounds memory use (SNAP-7). The cursor stays one row ahead, so
 * the last page is recognized without another fetch (SNAP-2).
 */
final class PageCursor {
  /** A page ends with the row that reaches this size. */
  private static final long PAGE_BYTES = 2L << 20;

  private final Session session;
  private final int maxEntries;
  private SpaceQuery space;
  private PreparedStatement select;
  private ResultSet rows;

  /** Whether the cursor is positioned on an unconsumed row. */
  private boolean onRow;

  private PageCursor(Session session, SpaceQuery space, int maxEntries) throws SQLException {
    this.session = session;
    this.maxEntries = maxEntries;
    execute(space);
  }

  /** Executes the query and moves to its first row. */
  private void execute(SpaceQuery query) throws SQLException {
    space = query;
    select = space.bind(session.prepare(space.rowsSql()));
    // Fetch one extra row for the lookahead. Each later page then needs exactly one fetch.
    select.setFetchSize(maxEntries + 1);
    rows = select.executeQuery();
    rows.setFetchSize(maxEntries);
    onRow = rows.next();
  }

  /**
   * Opens a cursor that lasts at most until the transaction ends.
   *
   * @param maxEntries the maximum number of entries per page
   */
  static PageCursor open(Session session, SpaceQuery space, int maxEntries) throws SQLException {
    return new PageCursor(session, space, maxEntries);
  }

  /** Returns whether another page follows. */
  boolean hasMore() {
    return onRow;
  }

  /** Returns the next page, which is empty if no rows remain. */
  Queue<Entry> next() throws SQLException {
    List<Entry> page = new ArrayList<>();
    Map<String, Integer> omitted = new HashMap<>();
    long bytes = 0;
    while (onRow && page.size() < maxEntries && bytes < PAGE_BYTES) {
      if (space.mayBeOutOfOrder(rows)) {
        // The index orders long keys only by a prefix. Read the rest with a query that sorts.
        SpaceQuery rest = space.sortedFrom(rows);
        select.close();
        execute(rest);
      }
      Entry entry = space.entry(rows);
      bytes += entry.key().partition().length() + entry.key().sort().length();
      SpaceQuery.LargeValue largeValue = entry.value().isEmpty() ? space.largeValue(rows) : null;
      if (largeValue == null) {
        bytes += entry.value().length();
      } else {
        bytes += largeValue.length();
        omitted.put(largeValue.row(), page.size());
      }
      page.add(entry);
      onRow = rows.next();
    }
    if (!omitted.isEmpty()) {
      fetchLargeValues(page, omitted);
    }
    return new ArrayDeque<>(page);
  }

  /**
   * Fills in the omitted values, given a map from each row's {@code ctid} to its index in the page.
   */
  private void fetchLargeValues(List<Entry> page, Map<String, Integer> omitted)
      throws SQLException {
    try (PreparedStatement values = session.prepare(space.largeValuesSql())) {
      values.setArray(1, session.array("text", omitted.keySet().toArray()));
      try (ResultSet found = values.executeQuery()) {
        while (found.next()) {
          int index =
              Objects.requireNonNull(
                  omitted.remove(found.getString(1)), "a row that was not requested");
          Entry entry = page.get(index);
          page.set(index, new Entry(entry.key(), entry.writeId(), Bytes.wrap(found.getBytes(2))));
        }
      }
    }
    if (!omitted.isEmpty()) {
      throw new SQLException(
          omitted.size() + " rows returned by the snapshot's cursor could not be read again",
          "XX000");
    }
  }

  /** Closes the cursor without ending the transaction. */
  void close() throws SQLException {
    select.close();
  }
}
