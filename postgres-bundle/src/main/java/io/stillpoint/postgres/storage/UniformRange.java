package io.stillpoint.postgres.storage;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.database.Session;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads a page of a scan whose entries are of similar size. A limit on each value then bounds the
 * result, so the statement needs neither the sort nor the running total of {@link RangeReader}.
 */
record UniformRange(RangeRequest request) {
  private static final int MAX_ENTRIES = 10_000;

  /** How many times its share of the page's byte limit a value may take. */
  private static final int MAX_SHARES = 4;

  /** Returns whether {@link #read} can attempt the request. */
  boolean isSupported() {
    return request.range() instanceof KeyRange.OfSpace
        && request.maxEntries() > ShortRange.MAX_ENTRIES
        && request.maxEntries() <= MAX_ENTRIES;
  }

  /** Returns whether {@link #read} could have read a page, without fetching many rows in vain. */
  boolean fits(Page page) {
    long limit = maxValueBytes();
    return page.entries().size() >= request.maxEntries() / 2
        && page.entries().stream().allMatch(entry -> entry.value().length() <= limit);
  }

  private long maxValueBytes() {
    return Math.min(request.maxBytes() / request.maxEntries(), 1 << 20) * MAX_SHARES;
  }

  /**
   * Returns the page, or null if it is empty, has a larger value or a key longer than the indexed
   * prefix, or the fence has changed.
   */
  Page read(Session session) throws SQLException {
    Relation relation = Relation.of(request.table().table(), request.space());
    KeyBounds bounds = KeyBounds.of(relation, request.range());
    String sql =
        "SELECT p, w, CASE WHEN d = '' AND octet_length(%1$s) <= ? THEN %1$s END FROM %2$s AND %3$s ORDER BY p, d LIMIT ?"
            .formatted(
                RangeReader.value(request.fetch()),
                relation.name() + bounds.where(),
                ShortRange.FENCE_ADMITS);
    try (PreparedStatement select = session.prepare(sql)) {
      select.setLong(1, maxValueBytes());
      int index = bounds.bind(select, 2);
      select.setObject(index++, request.table().table().value());
      select.setLong(index++, request.table().revision());
      select.setInt(index++, request.space());
      select.setInt(index, request.maxEntries() + 1);
      try (ResultSet rows = select.executeQuery()) {
        return toPage(relation, rows);
      }
    }
  }

  private Page toPage(Relation relation, ResultSet rows) throws SQLException {
    List<Entry> entries = new ArrayList<>();
    long bytes = 0;
    while (rows.next()) {
      if (RangeReader.isFull(request, entries.size(), bytes)) {
        return new Page(entries, true);
      }
      byte[] value = rows.getBytes(3);
      if (value == null) {
        return null;
      }
      EntryKey key = relation.entryKey(rows.getBytes(1), Bytes.EMPTY.array());
      Entry entry = new Entry(key, WriteId.of(rows.getBytes(2)), Bytes.wrap(value));
      entries.add(entry);
      bytes += RangeReader.size(entry);
    }
    return entries.isEmpty() ? null : new Page(entries, false);
  }
}
