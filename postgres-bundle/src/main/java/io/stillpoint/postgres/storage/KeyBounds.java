package io.stillpoint.postgres.storage;

import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.catalog.StoredKey;
import java.nio.ByteBuffer;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Translates a key range into SQL conditions on the columns {@code p} (prefix) and {@code t} (tail)
 * of a {@link StoredKey}. The index serves the condition on the prefix. The tail is compared only
 * if a bound is longer than the prefix.
 */
final class KeyBounds {
  private final Relation relation;

  /** The inclusive lower bound. */
  private final StoredKey from;

  /** The exclusive upper bound, or null if there is none. */
  private final @Nullable StoredKey to;

  private final boolean backwards;

  /** The segment of a parallel scan, or null. */
  private final KeyRange.@Nullable Segment segment;

  private KeyBounds(
      Relation relation,
      byte[] from,
      byte @Nullable [] to,
      boolean backwards,
      KeyRange.@Nullable Segment segment) {
    this.relation = relation;
    this.from = StoredKey.of(from);
    this.to = to == null ? null : StoredKey.of(to);
    this.backwards = backwards;
    this.segment = segment;
  }

  static KeyBounds of(Relation relation, KeyRange range) {
    byte[] to = range.end() == null ? relation.endKey() : relation.prefixed(range.end().joined());
    return new KeyBounds(
        relation,
        relation.prefixed(range.first().joined()),
        to,
        range.backwards(),
        range.segment());
  }

  /** Returns the bounds from a stored key, inclusive, to the end of the space. */
  static KeyBounds from(Relation relation, byte[] key) {
    return new KeyBounds(relation, key, relation.endKey(), false, null);
  }

  /** Returns whether both bounds exist and fit in the column {@code p}. */
  boolean isWithinPrefix() {
    return to != null && from.tail().length == 0 && to.tail().length == 0;
  }

  byte[] fromPrefix() {
    return from.prefix();
  }

  /** Returns the upper bound. Call this only if {@link #isWithinPrefix}. */
  byte[] toPrefix() {
    if (to == null) {
      throw new IllegalStateException("the range has no upper bound");
    }
    return to.prefix();
  }

  String where() {
    String lowest =
        relation.prefix() == Spaces.PENDING
            ? "greatest(?, " + OutboxStart.expression(relation) + ")"
            : "?";
    StringBuilder where = new StringBuilder(" WHERE p >= " + lowest);
    if (from.tail().length > 0) {
      where.append(" AND (p, t) >= (?, ?)");
    }
    if (to != null) {
      where.append(to.tail().length > 0 ? " AND p <= ? AND (p, t) < (?, ?)" : " AND p < ?");
    }
    if (segment != null) {
      where.append(" AND substr(v, " + (EntryHeader.HASH_OFFSET + 1) + ", 4) BETWEEN ? AND ?");
    }
    return where.toString();
  }

  /** Returns the ORDER BY list for the range's direction. */
  String order() {
    return backwards ? "p DESC, t DESC" : "p, t";
  }

  /** Binds the parameters of {@link #where} and returns the next parameter index. */
  int bind(PreparedStatement select, int first) throws SQLException {
    int index = first;
    select.setBytes(index++, from.prefix());
    if (from.tail().length > 0) {
      select.setBytes(index++, from.prefix());
      select.setBytes(index++, from.tail());
    }
    if (to != null) {
      select.setBytes(index++, to.prefix());
      if (to.tail().length > 0) {
        select.setBytes(index++, to.prefix());
        select.setBytes(index++, to.tail());
      }
    }
    if (segment != null) {
      select.setBytes(index++, withoutTrailingZeros(hash(segment.firstHash())));
      select.setBytes(index++, hash(segment.endHash() - 1));
    }
    return index;
  }

  /** Gives a damaged value, whose hash is cut short, a segment in which the engine finds it. */
  private static byte[] withoutTrailingZeros(byte[] hash) {
    int length = hash.length;
    while (length > 0 && hash[length - 1] == 0) {
      length--;
    }
    return Arrays.copyOf(hash, length);
  }

  private static byte[] hash(long unsigned) {
    return ByteBuffer.allocate(4).putInt((int) unsigned).array();
  }
}
