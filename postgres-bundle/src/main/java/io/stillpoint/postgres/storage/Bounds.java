package io.stillpoint.postgres.storage;

import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.KeyRange;
import java.nio.ByteBuffer;
import java.sql.PreparedStatement;
import java.sql.SQLException;

/**
 * A range of stored keys as a condition on p and t. The condition on p alone is what the index can
 * use; t counts only where a bound is longer than the prefix.
 */
final class Bounds {
  /** Inclusive. */
  private final StoredKey from;

  /** Exclusive, or null. */
  private final StoredKey to;

  private final boolean backwards;

  /** Or null. */
  private final KeyRange.Segment segment;

  private Bounds(byte[] from, byte[] to, boolean backwards, KeyRange.Segment segment) {
    this.from = StoredKey.of(from);
    this.to = to == null ? null : StoredKey.of(to);
    this.backwards = backwards;
    this.segment = segment;
  }

  static Bounds of(Relation relation, KeyRange range) {
    byte[] to = range.end() == null ? relation.end() : relation.prefixed(range.end().joined());
    return new Bounds(
        relation.prefixed(range.first().joined()), to, range.backwards(), range.segment());
  }

  /** What a relation has of a space from a stored key on. */
  static Bounds from(Relation relation, byte[] key) {
    return new Bounds(key, relation.end(), false, null);
  }

  String where() {
    StringBuilder where = new StringBuilder(" WHERE p >= ?");
    if (from.t().length > 0) {
      where.append(" AND (p, t) >= (?, ?)");
    }
    if (to != null) {
      where.append(to.t().length > 0 ? " AND p <= ? AND (p, t) < (?, ?)" : " AND p < ?");
    }
    if (segment != null) {
      String hash = "substr(v, " + (EntryHeader.HASH_OFFSET + 1) + ", 4)";
      where.append(" AND ").append(hash).append(" >= ?");
      if (hasSegmentEnd()) {
        where.append(" AND ").append(hash).append(" < ?");
      }
    }
    return where.toString();
  }

  /** The key's order, or its reverse. */
  String order() {
    return backwards ? "p DESC, t DESC" : "p, t";
  }

  private boolean hasSegmentEnd() {
    return segment.endHash() < 1L << 32;
  }

  /** Binds the parameters of {@link #where}; returns the next one's index. */
  int bind(PreparedStatement select, int first) throws SQLException {
    int index = first;
    select.setBytes(index++, from.p());
    if (from.t().length > 0) {
      select.setBytes(index++, from.p());
      select.setBytes(index++, from.t());
    }
    if (to != null) {
      select.setBytes(index++, to.p());
      if (to.t().length > 0) {
        select.setBytes(index++, to.p());
        select.setBytes(index++, to.t());
      }
    }
    if (segment != null) {
      select.setBytes(index++, hash(segment.firstHash()));
      if (hasSegmentEnd()) {
        select.setBytes(index++, hash(segment.endHash()));
      }
    }
    return index;
  }

  private static byte[] hash(long unsigned) {
    return ByteBuffer.allocate(4).putInt((int) unsigned).array();
  }
}
