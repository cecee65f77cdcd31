package io.stillpoint.postgres.storage;

import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.postgres.database.Sql;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Reads a few small entries from one partition, as most queries do. One statement reads many such
 * ranges, each as a {@link CappedPage}. Immutable.
 */
final class ShortRange {
  static final int MAX_ENTRIES = 100;

  /** Keeps a page below 1 MiB without a running total. */
  static final int MAX_VALUE_BYTES = 8000;

  private final RangeRequest request;
  private final Relation relation;
  private final KeyBounds bounds;

  ShortRange(RangeRequest request) {
    this.request = request;
    relation = Relation.of(request.table().table(), request.space());
    bounds = KeyBounds.of(relation, request.range());
  }

  RangeRequest request() {
    return request;
  }

  /**
   * Returns whether {@link #read} can attempt the request. The pages of a change log vary too much,
   * and reads of its outbox must begin at the {@link OutboxStart}.
   */
  boolean isSupported() {
    return request.range() instanceof KeyRange.OfPartition
        && request.space() != Spaces.PENDING
        && request.space() != Spaces.STREAM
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
   * @return the {@linkplain CappedPage#result result} for each range
   */
  static List<Optional<Page>> read(Session session, List<ShortRange> ranges) throws SQLException {
    List<CappedPage> pages =
        ranges.stream()
            .map(range -> new CappedPage(range.request, range.relation, MAX_ENTRIES))
            .toList();
    try (PreparedStatement select = session.prepare(sql(ranges));
        ResultSet rows = select.executeQuery()) {
      while (rows.next()) {
        pages.get(rows.getInt(4)).add(rows);
      }
    }
    return pages.stream().map(CappedPage::result).toList();
  }

  /**
   * Builds a query that yields at least one row per range, in index order, if the fence admits it.
   * The fourth column is the position of the range.
   */
  private static Sql sql(List<ShortRange> ranges) {
    RangeRequest first = ranges.get(0).request;
    return new Sql()
        .append(
            "SELECT e.p, e.w, CASE WHEN e.d = '' AND octet_length(e.v) <= "
                + MAX_VALUE_BYTES
                + " THEN e.v END, k.i FROM (SELECT unnest(?::integer[]) AS i, unnest(?::bytea[]) AS low,"
                + " unnest(?::bytea[]) AS high, unnest(?::integer[]) AS n) k"
                + " LEFT JOIN LATERAL (SELECT p, d, w, v FROM ")
        .append(ranges.get(0).relation.name())
        .append(" WHERE p >= k.low AND p < k.high ORDER BY ")
        .append(first.range().backwards() ? "p DESC, d DESC" : "p, d")
        .append(" LIMIT k.n) e ON true WHERE " + CappedPage.FENCE_ADMITS)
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
}
