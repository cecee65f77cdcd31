package io.stillpoint.postgres.storage;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.postgres.catalog.Fence;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.database.Session;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads a page of any key range, and measures spaces. {@link RangeRouter} tries faster queries
 * first where they apply.
 *
 * <p>A page comes from one statement and therefore one snapshot. The number of rows that fit its
 * byte limit is not known in advance. PostgreSQL keeps a running total of row lengths, which does
 * not require reading the values, and sends only the values that can fit.
 *
 * <p>A relation's columns are {@code p} and {@code t} for the key's prefix and tail, {@code w} for
 * the write ID and {@code v} for the value.
 */
final class RangeReader {
  /**
   * The row limit of the first scan, if the request allows many more. If that does not fill the
   * page, the scan is repeated with a higher limit.
   */
  private static final int INITIAL_ROW_LIMIT = 1024;

  /** Raises an estimated row limit, in case the later rows are smaller than those read. */
  private static final double ESTIMATE_MARGIN = 1.25;

  // The result columns of both queries.
  private static final int REVISION_AND_STATE = 1;
  private static final int HAS_SPACE = 3;

  // The further columns of the page query.
  private static final int KEY_PREFIX = 4;
  private static final int KEY_TAIL = 5;
  private static final int WRITE_ID = 6;
  private static final int VALUE = 7;

  /** The result of one scan. */
  private sealed interface Scan {
    record Complete(Page page) implements Scan {}

    /** The row limit ended the scan before the page was full, after rows of this total size. */
    record TooFewRows(long bytes) implements Scan {}
  }

  private final EntryReader reader;

  RangeReader(EntryReader reader) {
    this.reader = reader;
  }

  Page page(RangeRequest request, Deadline deadline) {
    return page(request, null, deadline);
  }

  /** Reads a page of a segment through its index. Returns empty unless that is complete. */
  Optional<Page> indexedPage(RangeRequest request, Deadline deadline) {
    SegmentIndex index = new SegmentIndex(Relation.of(request.table().table(), request.space()));
    KeyRange.Segment segment = request.range().segment();
    if (segment == null
        || !reader.readFenced(request.table(), request.space(), index::isComplete, deadline)) {
      return Optional.empty();
    }
    return Optional.of(page(request, SegmentIndex.buckets(segment), deadline));
  }

  /** Reads through the given buckets of the segment index or, if they are null, the key index. */
  private Page page(RangeRequest request, @Nullable List<byte[]> buckets, Deadline deadline) {
    // Read one extra row to learn whether more follow.
    long maxRows = request.maxEntries() + 1L;
    long rows = maxRows <= 4 * INITIAL_ROW_LIMIT ? maxRows : INITIAL_ROW_LIMIT;
    while (true) {
      long limit = rows;
      Scan scan =
          reader.readFenced(
              request.table(),
              request.space(),
              session -> scan(session, request, buckets, limit),
              deadline);
      if (scan instanceof Scan.Complete complete) {
        return complete.page();
      }
      long bytesRead = ((Scan.TooFewRows) scan).bytes();
      rows = Math.min(maxRows, nextRowLimit(rows, bytesRead, request.maxBytes()));
    }
  }

  /** Estimates the rows needed from the average size of those read, at least doubling the limit. */
  private static long nextRowLimit(long rowsRead, long bytesRead, long maxBytes) {
    long estimate = (long) (ESTIMATE_MARGIN * maxBytes / Math.max(1, bytesRead) * rowsRead);
    return Math.max(2 * rowsRead, estimate);
  }

  private static Scan scan(
      Session session, RangeRequest request, @Nullable List<byte[]> buckets, long rows)
      throws SQLException {
    Relation relation = Relation.of(request.table().table(), request.space());
    KeyBounds bounds = KeyBounds.of(relation, request.range());
    String source =
        buckets == null
            ? relation.name() + bounds.where()
            : new SegmentIndex(relation).rows(bounds, buckets.size());
    try (PreparedStatement select = session.prepare(sql(source, bounds, request.fetch()))) {
      int index = 1;
      select.setInt(index++, request.space());
      if (buckets == null) {
        index = bounds.bind(select, index);
      } else {
        for (byte[] bucket : buckets) {
          index = bounds.bind(select, index);
          select.setBytes(index++, bucket);
        }
      }
      select.setLong(index++, rows);
      select.setLong(index++, request.maxBytes());
      select.setObject(index, request.table().table().value());
      try (ResultSet result = select.executeQuery()) {
        return read(relation, request, result, rows);
      }
    }
  }

  /**
   * Builds the page query. The innermost SELECT scans the range. The next computes a lower bound on
   * the size of all preceding rows, and the third keeps the rows that can fit. The window and the
   * join to the single fence row preserve the scan order.
   */
  private static String sql(String source, KeyBounds bounds, Fetch fetch) {
    String size =
        switch (fetch) {
          case KEYS -> "";
          case HEADERS -> " + least(octet_length(v), " + EntryHeader.LENGTH + ")";
          case VALUES -> " + octet_length(v)";
        };
    // A lower bound on the key's own length. The stored form adds up to one byte for the space and
    // two that end the partition key, and escaping at most doubles the rest.
    String key = "(octet_length(p) + octet_length(t) - 3) / 2";
    String rowsWithSize =
        "SELECT p, t, w, %s AS v, %s AS n FROM %s ORDER BY %s LIMIT ?"
            .formatted(value(fetch), key + size, source, bounds.order());
    String rowsWithTotal =
        "SELECT p, t, w, v, sum(n) OVER (x ROWS UNBOUNDED PRECEDING) - n AS before"
            + " FROM (%s) a WINDOW x AS (ORDER BY %s)".formatted(rowsWithSize, bounds.order());
    String rowsThatFit = "SELECT p, t, w, v FROM (" + rowsWithTotal + ") b WHERE before < ?";
    return "SELECT "
        + Fence.COLUMNS
        + ", ? = ANY (f.spaces), s.p, s.t, s.w, s.v FROM fence f LEFT JOIN LATERAL ("
        + rowsThatFit
        + ") s ON true WHERE f.table_id = ?";
  }

  /** Returns the SQL expression for the part of a value that is fetched. */
  static String value(Fetch fetch) {
    return switch (fetch) {
      case KEYS -> "''::bytea";
      case HEADERS -> "substr(v, 1, " + EntryHeader.LENGTH + ")";
      case VALUES -> "v";
    };
  }

  /** Moves to the first row, and throws unless the table has the revision and the space. */
  private static void requireFence(TableRevision table, ResultSet result) throws SQLException {
    if (!result.next()) {
      throw Fence.none(table.table()).stale(table);
    }
    Fence.of(table.table(), result, REVISION_AND_STATE)
        .require(table, result.getBoolean(HAS_SPACE));
  }

  private static Scan read(Relation relation, RangeRequest request, ResultSet result, long rowLimit)
      throws SQLException {
    requireFence(request.table(), result);
    PageBuilder page = new PageBuilder(request);
    do {
      byte[] prefix = result.getBytes(KEY_PREFIX);
      if (prefix == null) {
        // The range is empty, so the join has yielded the fence alone.
        return new Scan.Complete(page.build(false));
      }
      if (page.isFull()) {
        return new Scan.Complete(page.build(true));
      }
      EntryKey key = relation.entryKey(prefix, result.getBytes(KEY_TAIL));
      WriteId writeId = WriteId.of(result.getBytes(WRITE_ID));
      page.add(new Entry(key, writeId, Bytes.wrap(result.getBytes(VALUE))));
    } while (result.next());
    if (page.bytes() >= request.maxBytes()) {
      // The query has omitted any further rows.
      return new Scan.Complete(page.build(true));
    }
    return page.count() < rowLimit
        ? new Scan.Complete(page.build(false))
        : new Scan.TooFewRows(page.bytes());
  }
}
