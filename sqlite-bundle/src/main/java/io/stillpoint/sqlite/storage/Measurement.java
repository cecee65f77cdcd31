package io.stillpoint.sqlite.storage;

import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.sqlite.database.Connection;
import java.nio.ByteBuffer;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/**
 * How large a space is. Entries are counted, which is SQLite's work alone; their sizes are numbers
 * in the headers, which SQLite cannot add up. So of many entries only some are looked at, from all
 * over the relation: a million took seconds of a processor.
 */
final class Measurement {
  /** Up to so many entries each is looked at. */
  private static final int FEW = 10_000;

  private static final int PLACES = 100;
  private static final int ENTRIES_PER_PLACE = 100;

  private Measurement() {}

  static SpaceSize of(Connection connection, Relation relation) throws SQLException {
    String sizes =
        "SELECT substr(h, " + (EntryHeader.SIZE_OFFSET + 1) + ", 4) FROM " + relation.name();
    if (relation.prefix() != Relation.NO_PREFIX) {
      // Spaces that share a relation are small.
      PreparedStatement select = connection.prepare(sizes + " WHERE k >= ? AND k < ?");
      select.setBytes(1, relation.first());
      select.setBytes(2, relation.end());
      return add(select);
    }
    long entries = connection.number("SELECT count(*) FROM " + relation.name());
    if (entries <= FEW) {
      return add(connection.prepare(sizes));
    }
    SpaceSize seen =
        sample(
            connection.prepare(sizes + " WHERE rowid >= ? ORDER BY rowid LIMIT ?"),
            connection.prepare("SELECT min(rowid) FROM " + relation.name() + " WHERE rowid >= ?"),
            connection.number("SELECT max(rowid) FROM " + relation.name()));
    return new SpaceSize(entries, Math.round((double) entries * seen.bytes() / seen.entries()));
  }

  /**
   * Entries of places that are evenly apart, by row number. Where a place falls into a gap, the
   * rest are spaced anew from its end: else one old entry has them all in the gap before the
   * others.
   *
   * @param next finds the first row from a number on
   */
  private static SpaceSize sample(PreparedStatement select, PreparedStatement next, long last)
      throws SQLException {
    long entries = 0;
    long bytes = 0;
    long row = Long.MIN_VALUE;
    for (int left = PLACES; left > 0; left--) {
      next.setLong(1, row);
      try (ResultSet rows = next.executeQuery()) {
        rows.next();
        row = rows.getLong(1);
      }
      select.setLong(1, row);
      select.setLong(2, ENTRIES_PER_PLACE);
      SpaceSize there = add(select);
      entries += there.entries();
      bytes += there.bytes();
      row += (last - row) / left;
    }
    return new SpaceSize(entries, bytes);
  }

  private static SpaceSize add(PreparedStatement select) throws SQLException {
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
