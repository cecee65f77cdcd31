package io.stillpoint.postgres.storage;

import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.database.Session;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Reads many entries of similar size from a whole space, as most scans do, as a {@link CappedPage}.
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

  /** Returns the page, or empty if the query could not produce it or the range has no entries. */
  Optional<Page> read(Session session) throws SQLException {
    Relation relation = Relation.of(request.table().table(), request.space());
    KeyBounds bounds = KeyBounds.of(relation, request.range());
    String sql =
        "SELECT p, w, CASE WHEN d = '' AND octet_length(%1$s) <= ? THEN %1$s END FROM %2$s AND %3$s ORDER BY p, d LIMIT ?"
            .formatted(
                RangeReader.value(request.fetch()),
                relation.name() + bounds.where(),
                CappedPage.FENCE_ADMITS);
    try (PreparedStatement select = session.prepare(sql)) {
      select.setLong(1, maxValueBytes());
      int index = bounds.bind(select, 2);
      select.setObject(index++, request.table().table().value());
      select.setLong(index++, request.table().revision());
      select.setInt(index++, request.space());
      select.setInt(index, request.maxEntries() + 1);
      CappedPage page = new CappedPage(request, relation, request.maxEntries());
      try (ResultSet rows = select.executeQuery()) {
        while (rows.next()) {
          page.add(rows);
        }
      }
      return page.result();
    }
  }
}
