package io.stillpoint.sqlite.storage;

import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.sqlite.database.Connection;
import java.nio.ByteBuffer;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/**
 * Measures a space. The entry count is exact. Item sizes are encoded in the entry headers, which
 * SQL cannot sum, so the size of a large space is estimated from a sample. Reading a million
 * headers takes seconds of CPU time.
 */
final class SpaceSizeEstimator {
  /** Spaces with up to this many entries are measured exactly. */
  private static final int EXACT_LIMIT = 10_000;

  private static final int SAMPLES = 100;
  private static final int ENTRIES_PER_SAMPLE = 100;

  private SpaceSizeEstimator() {}

  static SpaceSize estimate(Connection connection, Relation relation) throws SQLException {
    String sizes =
        "SELECT substr(h, " + (EntryHeader.SIZE_OFFSET + 1) + ", 4) FROM " + relation.name();
    if (relation.prefix() != Relation.NO_PREFIX) {
      // Spaces that share a relation are small enough to measure exactly.
      PreparedStatement select = connection.prepare(sizes + " WHERE k >= ? AND k < ?");
      select.setBytes(1, relation.lowerBound());
      select.setBytes(2, relation.upperBound());
      return sum(select);
    }
    long entries = connection.queryLong("SELECT count(*) FROM " + relation.name());
    if (entries <= EXACT_LIMIT) {
      return sum(connection.prepare(sizes));
    }
    SpaceSize sampled =
        sample(
            connection.prepare(sizes + " WHERE rowid >= ? ORDER BY rowid LIMIT ?"),
            connection.prepare("SELECT min(rowid) FROM " + relation.name() + " WHERE rowid >= ?"),
            connection.queryLong("SELECT max(rowid) FROM " + relation.name()));
    return new SpaceSize(
        entries, Math.round((double) entries * sampled.bytes() / sampled.entries()));
  }

  /**
   * Samples runs of entries at evenly spaced row IDs. After a gap in the row IDs, the remaining
   * samples are spread over the rest; otherwise one old entry could put them all in the same gap.
   *
   * @param next finds the first row ID at or after a given one
   */
  private static SpaceSize sample(PreparedStatement select, PreparedStatement next, long last)
      throws SQLException {
    long entries = 0;
    long bytes = 0;
    long row = Long.MIN_VALUE;
    for (int remaining = SAMPLES; remaining > 0; remaining--) {
      next.setLong(1, row);
      try (ResultSet rows = next.executeQuery()) {
        rows.next();
        row = rows.getLong(1);
      }
      select.setLong(1, row);
      select.setLong(2, ENTRIES_PER_SAMPLE);
      SpaceSize run = sum(select);
      entries += run.entries();
      bytes += run.bytes();
      row += (last - row) / remaining;
    }
    return new SpaceSize(entries, bytes);
  }

  private static SpaceSize sum(PreparedStatement select) throws SQLException {
    long entries = 0;
    long bytes = 0;
    try (ResultSet rows = select.executeQuery()) {
      while (rows.next()) {
        entries++;
        byte[] size = Rows.bytes(rows, 1);
        bytes += size.length == Integer.BYTES ? ByteBuffer.wrap(size).getInt() : 0;
      }
    }
    return new SpaceSize(entries, bytes);
  }
}
