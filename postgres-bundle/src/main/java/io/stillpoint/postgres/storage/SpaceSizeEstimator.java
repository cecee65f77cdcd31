package io.stillpoint.postgres.storage;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.database.Session;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.StringJoiner;

/**
 * Measures a small space exactly, and a large one from evenly spread pages of its relation. It does
 * not use the planner's statistics, which lag behind a load and know nothing of item sizes.
 */
final class SpaceSizeEstimator {
  private static final int EXACT_ENTRIES = 10_000;
  private static final int SAMPLE_PAGES = 256;

  /** No row takes less of a page, with its header, its write ID and its line pointer. */
  private static final int MIN_ROW_BYTES = 52;

  /** Decodes the header's four-byte size. SQL counts from 1, and casts bytes by way of hex. */
  private static final String TOTALS =
      "SELECT count(*), coalesce(sum(CASE WHEN octet_length(v) >= "
          + (EntryHeader.SIZE_OFFSET + 4)
          + " THEN ('x' || encode(substr(v, "
          + (EntryHeader.SIZE_OFFSET + 1)
          + ", 4), 'hex'))::bit(32)::bigint ELSE 0 END), 0)::bigint FROM ";

  private final TableRevision table;
  private final Relation relation;
  private final KeyBounds bounds;
  private final int space;

  private record Extent(long pages, int maxRowsPerPage) {}

  SpaceSizeEstimator(TableRevision table, int space) {
    this.table = table;
    this.space = space;
    relation = Relation.of(table.table(), space);
    bounds = KeyBounds.of(relation, new KeyRange.OfSpace(null, null));
  }

  /** Blocks, and fails like {@link EntryReader#readFenced}. */
  SpaceSize measure(EntryReader reader, Deadline deadline) {
    return reader.readFenced(
        table,
        space,
        session -> {
          EntryQuery fence = new EntryQuery(List.of(table), false);
          fence.addRequiredSpace(table.table(), space);
          fence.run(session).requireFences();
          SpaceSize counted = countFirst(session);
          if (counted.entries() <= EXACT_ENTRIES) {
            return counted;
          }
          SpaceSize estimate = extrapolate(session);
          return estimate.entries() < counted.entries() ? counted : estimate;
        },
        deadline);
  }

  private SpaceSize countFirst(Session session) throws SQLException {
    // The order makes the plan use the index, and so pass over neither other spaces nor empty
    // pages.
    String first =
        "(SELECT v FROM "
            + relation.name()
            + bounds.where()
            + " ORDER BY p LIMIT "
            + (EXACT_ENTRIES + 1)
            + ") e";
    try (PreparedStatement select = session.prepare(TOTALS + first)) {
      bounds.bind(select, 1);
      return totals(select);
    }
  }

  private SpaceSize extrapolate(Session session) throws SQLException {
    Extent extent =
        session
            .find(
                "SELECT pg_relation_size(?::regclass), current_setting('block_size')::integer",
                row -> new Extent(row.getLong(1) / row.getInt(2), row.getInt(2) / MIN_ROW_BYTES),
                relation.name())
            .orElseThrow();
    long sampled = Math.min(SAMPLE_PAGES, extent.pages());
    StringJoiner rows = new StringJoiner(",", "{", "}");
    for (long i = 0; i < sampled; i++) {
      long page = (2 * i + 1) * extent.pages() / (2 * sampled);
      for (int row = 1; row <= extent.maxRowsPerPage(); row++) {
        rows.add("\"(" + page + "," + row + ")\"");
      }
    }
    // OFFSET 0 keeps the planner from scanning the index for the bounds.
    String sample =
        "(SELECT * FROM "
            + relation.name()
            + " WHERE ctid = ANY ((SELECT ?::tid[])::tid[]) OFFSET 0) e"
            + bounds.where();
    try (PreparedStatement select = session.prepare(TOTALS + sample)) {
      select.setString(1, rows.toString());
      bounds.bind(select, 2);
      SpaceSize found = totals(select);
      double scale = (double) extent.pages() / sampled;
      return new SpaceSize(Math.round(found.entries() * scale), Math.round(found.bytes() * scale));
    }
  }

  private static SpaceSize totals(PreparedStatement select) throws SQLException {
    try (ResultSet row = select.executeQuery()) {
      row.next();
      return new SpaceSize(row.getLong(1), row.getLong(2));
    }
  }
}
