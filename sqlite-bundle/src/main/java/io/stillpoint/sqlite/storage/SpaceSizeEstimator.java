package io.stillpoint.sqlite.storage;

import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.sqlite.database.Connection;
import java.nio.ByteBuffer;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/** Measures a small space exactly, and a large one from runs of rows at evenly spaced row IDs. */
final class SpaceSizeEstimator {
  /** Spaces with up to this many entries are measured exactly. */
  private static final int EXACT_LIMIT = 10_000;

  private static final int SAMPLES = 100;
  private static final int ENTRIES_PER_SAMPLE = 100;

  /** Selects the item's size in an entry's header, which SQL cannot sum. */
  private static final String SIZE = "substr(h, " + (EntryHeader.SIZE_OFFSET + 1) + ", 4)";

  private SpaceSizeEstimator() {}

  static SpaceSize estimate(Connection connection, Relation relation) throws SQLException {
    boolean shared = relation.prefix() != Relation.NO_PREFIX;
    PreparedStatement first =
        connection.prepare(
            "SELECT "
                + SIZE
                + " FROM "
                + relation.name()
                + (shared ? " WHERE k >= ? AND k < ?" : "")
                + " LIMIT "
                + (EXACT_LIMIT + 1));
    if (shared) {
      first.setBytes(1, relation.lowerBound());
      first.setBytes(2, relation.upperBound());
    }
    long entries = 0;
    long bytes = 0;
    try (ResultSet rows = first.executeQuery()) {
      for (; rows.next(); entries++) {
        bytes += size(rows);
      }
    }
    SpaceSize counted = new SpaceSize(entries, bytes);
    SpaceSize estimate = entries <= EXACT_LIMIT ? counted : extrapolate(connection, relation);
    return estimate.entries() < entries ? counted : estimate;
  }

  /**
   * Divides the row IDs into ranges, and takes each to be as dense as its first rows. After a gap,
   * the remaining ranges are spread over the rest; otherwise one old row could put them all in that
   * gap.
   */
  private static SpaceSize extrapolate(Connection connection, Relation relation)
      throws SQLException {
    long last = connection.queryLong("SELECT max(rowid) FROM " + relation.name());
    long entries = 0;
    long bytes = 0;
    long end = -1;
    for (int remaining = SAMPLES; end < last; remaining--) {
      long start =
          findRow(
              connection, "SELECT min(rowid) FROM " + relation.name() + " WHERE rowid > ?", end);
      end =
          findRow(
              connection,
              "SELECT max(rowid) FROM " + relation.name() + " WHERE rowid <= ?",
              start + (last - start) / remaining);
      SpaceSize range = extrapolate(connection, relation, start, end);
      entries += range.entries();
      bytes += range.bytes();
    }
    return new SpaceSize(entries, bytes);
  }

  /** Estimates the entries between two rows, both of which exist and count. */
  private static SpaceSize extrapolate(
      Connection connection, Relation relation, long start, long end) throws SQLException {
    PreparedStatement select =
        connection.prepare(
            "SELECT "
                + SIZE
                + ", rowid, substr(k, 1, 1) FROM "
                + relation.name()
                + " WHERE rowid BETWEEN ? AND ? ORDER BY rowid LIMIT "
                + ENTRIES_PER_SAMPLE);
    select.setLong(1, start);
    select.setLong(2, end);
    long entries = 0;
    long bytes = 0;
    long reached = start;
    try (ResultSet rows = select.executeQuery()) {
      while (rows.next()) {
        reached = rows.getLong(2);
        if (relation.prefix() == Relation.NO_PREFIX
            || Rows.bytes(rows, 3)[0] == relation.prefix()) {
          entries++;
          bytes += size(rows);
        }
      }
    }
    double scale = (end - start + 1.0) / (reached - start + 1.0);
    return new SpaceSize(Math.round(entries * scale), Math.round(bytes * scale));
  }

  private static long findRow(Connection connection, String sql, long bound) throws SQLException {
    PreparedStatement select = connection.prepare(sql);
    select.setLong(1, bound);
    try (ResultSet rows = select.executeQuery()) {
      rows.next();
      return rows.getLong(1);
    }
  }

  private static int size(ResultSet row) throws SQLException {
    byte[] size = Rows.bytes(row, 1);
    return size.length == Integer.BYTES ? ByteBuffer.wrap(size).getInt() : 0;
  }
}
