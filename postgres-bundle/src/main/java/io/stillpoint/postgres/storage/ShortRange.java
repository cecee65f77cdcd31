package io.stillpoint.postgres.storage;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.postgres.database.Sql;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Reads a page of a few small entries from one partition. Many such pages can come from one
 * statement, which needs neither the sort nor the running total of {@link RangeReader}. Single-use.
 */
final class ShortRange {
  static final int MAX_ENTRIES = 100;

  /** Keeps a page below 1 MiB without a running total. */
  static final int MAX_VALUE_BYTES = 8000;

  /** A condition whose parameters are the table's ID, its revision and the space. */
  static final String FENCE_ADMITS =
      "EXISTS (SELECT FROM fence f WHERE f.table_id = ?"
          + " AND f.revision = ? AND f.state = 'LIVE' AND ? = ANY (f.spaces))";

  private final RangeRequest request;
  private final Relation relation;
  private final KeyBounds bounds;
  private final List<Entry> entries = new ArrayList<>();
  private long bytes;
  private State state = State.UNREAD;

  private enum State {
    UNREAD,
    OPEN,
    FULL,
    TOO_LARGE
  }

  ShortRange(RangeRequest request) {
    this.request = request;
    relation = Relation.of(request.table().table(), request.space());
    bounds = KeyBounds.of(relation, request.range());
  }

  RangeRequest request() {
    return request;
  }

  /** Returns whether {@link #read} can attempt the request. */
  boolean isSupported() {
    return request.range() instanceof KeyRange.OfPartition
        && request.fetch() == Fetch.VALUES
        && bounds.isWithinPrefix();
  }

  /** Returns whether a page is within the limits on entries and their values. */
  static boolean fits(Page page) {
    return page.entries().size() <= MAX_ENTRIES
        && page.entries().stream().allMatch(entry -> entry.value().length() <= MAX_VALUE_BYTES);
  }

  /**
   * Reads ranges that have the same table revision, space and direction.
   *
   * @return a page for each range; null if the page is too large, has a key longer than the indexed
   *     prefix, or the fence has changed
   */
  static List<Page> read(Session session, List<ShortRange> ranges) throws SQLException {
    ranges.forEach(ShortRange::reset);
    try (PreparedStatement select = session.prepare(sql(ranges));
        ResultSet rows = select.executeQuery()) {
      while (rows.next()) {
        ranges.get(rows.getInt(1)).add(rows);
      }
    }
    return ranges.stream().map(ShortRange::page).toList();
  }

  /**
   * Builds a query that yields at least one row per range, in index order, if the fence admits it.
   */
  private static Sql sql(List<ShortRange> ranges) {
    RangeRequest first = ranges.get(0).request;
    return new Sql()
        .append(
            "SELECT k.i, e.p, e.w, CASE WHEN e.d = '' AND octet_length(e.v) <= "
                + MAX_VALUE_BYTES
                + " THEN e.v END FROM (SELECT unnest(?::integer[]) AS i, unnest(?::bytea[]) AS low,"
                + " unnest(?::bytea[]) AS high, unnest(?::integer[]) AS n) k"
                + " LEFT JOIN LATERAL (SELECT p, d, w, v FROM ")
        .append(ranges.get(0).relation.name())
        .append(" WHERE p >= k.low AND p < k.high ORDER BY ")
        .append(first.range().backwards() ? "p DESC, d DESC" : "p, d")
        .append(" LIMIT k.n) e ON true WHERE " + FENCE_ADMITS)
        .bind(IntStream.range(0, ranges.size()).toArray())
        .bindColumn(ranges, range -> range.bounds.fromPrefix())
        .bindColumn(ranges, range -> range.bounds.toPrefix())
        .bind(ranges.stream().mapToInt(ShortRange::rowLimit).toArray())
        .bind(first.table().table().value())
        .bind(first.table().revision())
        .bind(first.space());
  }

  /** Includes one extra row, to learn whether more follow. */
  private int rowLimit() {
    return Math.min(MAX_ENTRIES, request.maxEntries()) + 1;
  }

  /** Discards the rows of an attempt that lost its connection. */
  private void reset() {
    entries.clear();
    bytes = 0;
    state = State.UNREAD;
  }

  private void add(ResultSet row) throws SQLException {
    if (state == State.UNREAD) {
      state = State.OPEN;
    }
    byte[] prefix = row.getBytes(2);
    if (state != State.OPEN || prefix == null) {
      return;
    }
    byte[] value = row.getBytes(4);
    if (RangeReader.isFull(request, entries.size(), bytes)) {
      state = State.FULL;
    } else if (value == null || entries.size() == MAX_ENTRIES) {
      state = State.TOO_LARGE;
    } else {
      Entry entry =
          new Entry(
              relation.entryKey(prefix, Bytes.EMPTY.array()),
              WriteId.of(row.getBytes(3)),
              Bytes.wrap(value));
      entries.add(entry);
      bytes += RangeReader.size(entry);
    }
  }

  private Page page() {
    return state == State.OPEN || state == State.FULL
        ? new Page(entries, state == State.FULL)
        : null;
  }
}
