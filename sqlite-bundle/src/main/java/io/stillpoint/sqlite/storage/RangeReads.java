package io.stillpoint.sqlite.storage;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.DamagedEntryException;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.sqlite.database.Connection;
import io.stillpoint.support.segment.SegmentIndexer;
import java.nio.ByteBuffer;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads key ranges and measures spaces, each in one transaction that checks the table revision. */
final class RangeReads {
  private final PointReads reads;

  RangeReads(PointReads reads) {
    this.reads = reads;
  }

  Page page(Connection connection, RangeRequest request) throws SQLException {
    return reads.withRevisionCheck(
        connection, List.of(request.table()), () -> scan(connection, request));
  }

  /**
   * Reads a page of a parallel scan's segment through the {@link SegmentIndex}, which groups keys
   * into buckets by the first byte of their hash. Returns empty until that index is fully built.
   */
  Optional<Page> indexedPage(Connection connection, RangeRequest request) throws SQLException {
    return reads.withRevisionCheck(
        connection, List.of(request.table()), () -> scanIndex(connection, request));
  }

  private Optional<Page> scanIndex(Connection connection, RangeRequest request)
      throws SQLException {
    TableRow row = reads.row(request.table());
    Relation relation = row.relation(request.space());
    SegmentIndex index = new SegmentIndex(relation.name());
    KeyRange.Segment segment = request.range().segment();
    if (segment == null || !index.isComplete(connection)) {
      return Optional.empty();
    }
    int[] buckets = SegmentIndexer.buckets(segment);
    ByteBuffer bucketBytes = ByteBuffer.allocate(buckets.length);
    Arrays.stream(buckets).forEach(bucket -> bucketBytes.put((byte) bucket));
    PreparedStatement select =
        connection.prepare(select(request.fetch()) + index.from(buckets.length));
    // Parameters 1 to 3 are the first key and the first and last hash. A scan has no end key.
    Bounds.of(relation, request.range()).bind(select);
    select.setBytes(4, bucketBytes.array());
    return Optional.of(read(select, row, relation, request));
  }

  private static String select(Fetch fetch) {
    return switch (fetch) {
      case KEYS -> "SELECT k, w";
      case HEADERS -> "SELECT k, w, h";
      case VALUES -> "SELECT k, w, h, v";
    };
  }

  private Page scan(Connection connection, RangeRequest request) throws SQLException {
    TableRow row = reads.row(request.table());
    Relation relation = row.relation(request.space());
    Bounds bounds = Bounds.of(relation, request.range());
    PreparedStatement select = connection.prepare(bounds.sql(relation, request.fetch()));
    bounds.bind(select);
    return read(select, row, relation, request);
  }

  private static Page read(
      PreparedStatement select, TableRow row, Relation relation, RangeRequest request)
      throws SQLException {
    List<Entry> entries = new ArrayList<>();
    long bytes = 0;
    try (ResultSet rows = select.executeQuery()) {
      while (rows.next()) {
        if (entries.size() == request.maxEntries() || bytes >= request.maxBytes()) {
          return new Page(entries, true);
        }
        EntryKey key = relation.entryKey(rows.getBytes(1));
        Entry entry =
            request.fetch() == Fetch.VALUES
                ? Rows.entry(rows, 2, new ReadKey(row.table().id(), request.space(), key))
                : new Entry(
                    key,
                    WriteId.of(rows.getBytes(2)),
                    request.fetch() == Fetch.KEYS ? Bytes.EMPTY : Rows.header(rows, 3));
        entries.add(entry);
        bytes += (long) key.partition().length() + key.sort().length() + entry.value().length();
      }
    } catch (DamagedEntryException e) {
      if (entries.isEmpty()) {
        throw e;
      }
      return new Page(entries, true);
    }
    return new Page(entries, false);
  }

  /** Returns a space's entry count and size; see {@link SpaceSizeEstimator}. */
  SpaceSize measure(Connection connection, TableRevision table, int space) throws SQLException {
    return reads.withRevisionCheck(
        connection,
        List.of(table),
        () -> SpaceSizeEstimator.estimate(connection, reads.row(table).relation(space)));
  }

  /** Translates a key range into SQL conditions. */
  private static final class Bounds {
    /** Inclusive. */
    private final byte[] from;

    /** Exclusive; null if unbounded. */
    private final byte @Nullable [] to;

    private final boolean backwards;

    /** The parallel scan segment to filter by, or null. */
    private final KeyRange.@Nullable Segment segment;

    private Bounds(
        byte[] from, byte @Nullable [] to, boolean backwards, KeyRange.@Nullable Segment segment) {
      this.from = from;
      this.to = to;
      this.backwards = backwards;
      this.segment = segment;
    }

    static Bounds of(Relation relation, KeyRange range) {
      byte[] to = range.end() == null ? relation.upperBound() : relation.key(range.end());
      return new Bounds(relation.key(range.first()), to, range.backwards(), range.segment());
    }

    String where() {
      StringBuilder where = new StringBuilder(" WHERE k >= ?");
      if (to != null) {
        where.append(" AND k < ?");
      }
      if (segment != null) {
        where.append(" AND substr(h, " + (EntryHeader.HASH_OFFSET + 1) + ", 4) BETWEEN ? AND ?");
      }
      return where.toString();
    }

    String sql(Relation relation, Fetch fetch) {

      // No LIMIT: SQLite would recompile the statement at each binding, and it produces rows on
      // demand.
      return select(fetch)
          + " FROM "
          + relation.name()
          + where()
          + (backwards ? " ORDER BY k DESC" : " ORDER BY k");
    }

    void bind(PreparedStatement select) throws SQLException {
      int index = 1;
      select.setBytes(index++, from);
      if (to != null) {
        select.setBytes(index++, to);
      }
      if (segment != null) {
        select.setBytes(index++, hash(segment.firstHash()));
        select.setBytes(index, hash(segment.endHash() - 1));
      }
    }

    private static byte[] hash(long unsigned) {
      return ByteBuffer.allocate(4).putInt((int) unsigned).array();
    }
  }
}
