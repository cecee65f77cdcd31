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
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.postgres.database.Session;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Pages of ranges, and counts. A page is one statement, and so one instant. How many rows make up
 * its bytes is not known beforehand, so the server adds up their lengths, which costs no look at
 * the values, and sends the values of those alone that the page can have.
 */
final class Ranges {
  /** How many rows a statement walks over at first; if the page was not filled, the next more. */
  private static final int FIRST_WALK = 1024;

  /**
   * What a walk came to.
   *
   * @param page null if it takes more rows than were walked over
   * @param bytes what those rows have
   */
  private record Walk(Page page, long bytes) {
    /** How many rows the page may take, by those that were seen. */
    long next(long rows, long maxBytes) {
      return Math.max(2 * rows, (long) (1.25 * maxBytes / Math.max(1, bytes) * rows));
    }
  }

  private final Reads reads;

  Ranges(Reads reads) {
    this.reads = reads;
  }

  Page page(RangeRequest request, Deadline deadline) {
    // One row more than the page may have, to see whether more follow.
    long most = request.maxEntries() + 1L;
    long rows = Math.min(most, FIRST_WALK);
    while (true) {
      long limit = rows;
      Walk walk =
          reads.underFence(
              List.of(request.table()), session -> walk(session, request, limit), deadline);
      if (walk.page() != null) {
        return walk.page();
      }
      rows = Math.min(most, walk.next(rows, request.maxBytes()));
    }
  }

  private static Walk walk(Session session, RangeRequest request, long rows) throws SQLException {
    Relation relation = Relation.of(request.table().table(), request.space());
    Bounds bounds = Bounds.of(relation, request.range());
    try (PreparedStatement select = session.prepare(sql(relation, bounds, request.fetch()))) {
      int index = 1;
      select.setInt(index++, request.space());
      select.setLong(index++, request.maxBytes());
      index = bounds.bind(select, index);
      select.setLong(index++, rows);
      select.setLong(index++, request.maxBytes());
      select.setObject(index, request.table().table().value());
      try (ResultSet result = select.executeQuery()) {
        return read(relation, request, result, rows);
      }
    }
  }

  /**
   * The innermost select walks over the range; the next adds up, for each row, what the rows before
   * it have at least (s1), and the same without the row just before it (s2); the next keeps what
   * may be on the page and one row more, without its value. The order is the innermost's: a window
   * and a nested loop with one row outside keep it.
   */
  private static String sql(Relation relation, Bounds bounds, Fetch fetch) {
    String value =
        switch (fetch) {
          case KEYS -> "NULL::bytea";
          case HEADERS -> "substr(v, 1, " + EntryHeader.LENGTH + ")";
          case VALUES -> "v";
        };
    String size =
        switch (fetch) {
          case KEYS -> "";
          case HEADERS -> " + least(octet_length(v), " + EntryHeader.LENGTH + ")";
          case VALUES -> " + octet_length(v)";
        };
    // A key's own length is at least this, however many of its bytes are escapes.
    String key = "(octet_length(p) + octet_length(t) - 3) / 2";
    return "SELECT "
        + Fence.COLUMNS
        + ", ? = ANY (f.spaces), s.p, s.t, s.w, s.v FROM fence f LEFT JOIN LATERAL ("
        + "SELECT p, t, w, CASE WHEN coalesce(s1, 0) < ? THEN "
        + value
        + " END AS v FROM ("
        + "SELECT p, t, w, v,"
        + " sum(n) OVER (x ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING) AS s1,"
        + " sum(n) OVER (x ROWS BETWEEN UNBOUNDED PRECEDING AND 2 PRECEDING) AS s2 FROM ("
        + "SELECT p, t, w, v, "
        + key
        + size
        + " AS n FROM "
        + relation.name()
        + bounds.where()
        + " ORDER BY "
        + bounds.order()
        + " LIMIT ?) a WINDOW x AS (ORDER BY "
        + bounds.order()
        + ")) b WHERE coalesce(s2, 0) < ?) s ON true WHERE f.table_id = ?";
  }

  private static Walk read(Relation relation, RangeRequest request, ResultSet result, long walked)
      throws SQLException {
    Fence fence = Fence.none(request.table().table());
    List<Entry> entries = new ArrayList<>();
    long bytes = 0;
    boolean first = true;
    int seen = 0;
    while (result.next()) {
      if (first) {
        first = false;
        fence = Fence.of(request.table().table(), result, 1);
        fence.require(request.table(), result.getBoolean(3));
      }
      byte[] p = result.getBytes(4);
      if (p == null) {
        return new Walk(new Page(List.of(), false), 0);
      }
      if (entries.size() == request.maxEntries() || bytes >= request.maxBytes()) {
        return new Walk(new Page(entries, true), bytes);
      }
      seen++;
      EntryKey key = relation.entryKey(p, result.getBytes(5));
      byte[] value = result.getBytes(7);
      Entry entry =
          new Entry(
              key, WriteId.of(result.getBytes(6)), value == null ? Bytes.EMPTY : Bytes.wrap(value));
      entries.add(entry);
      bytes += (long) key.partition().length() + key.sort().length() + entry.value().length();
    }
    if (first) {
      throw fence.stale(request.table());
    }
    return new Walk(seen < walked ? new Page(entries, false) : null, bytes);
  }

  /** Counts a space and adds up the sizes in its values' headers. */
  SpaceSize measure(TableRevision table, int space, Deadline deadline) {
    Relation relation = Relation.of(table.table(), space);
    Bounds bounds = Bounds.of(relation, new KeyRange.OfSpace(null, null));
    String size =
        "CASE WHEN octet_length(v) >= "
            + (EntryHeader.SIZE_OFFSET + 4)
            + " THEN ('x' || encode(substr(v, "
            + (EntryHeader.SIZE_OFFSET + 1)
            + ", 4), 'hex'))::bit(32)::bigint ELSE 0 END";
    String sql =
        "SELECT "
            + Fence.COLUMNS
            + ", ? = ANY (f.spaces), m.entries, m.bytes FROM fence f CROSS JOIN LATERAL ("
            + "SELECT count(*) AS entries, coalesce(sum("
            + size
            + "), 0)::bigint AS bytes FROM "
            + relation.name()
            + bounds.where()
            + ") m WHERE f.table_id = ?";
    return reads.underFence(
        List.of(table),
        session -> {
          try (PreparedStatement select = session.prepare(sql)) {
            select.setInt(1, space);
            select.setObject(bounds.bind(select, 2), table.table().value());
            try (ResultSet rows = select.executeQuery()) {
              if (!rows.next()) {
                throw Fence.none(table.table()).stale(table);
              }
              Fence.of(table.table(), rows, 1).require(table, rows.getBoolean(3));
              return new SpaceSize(rows.getLong(4), rows.getLong(5));
            }
          }
        },
        deadline);
  }
}
