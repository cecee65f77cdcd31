package io.stillpoint.api.storage;

import io.stillpoint.api.bytes.Bytes;
import java.util.Objects;

/**
 * A half-open range of sort parts within one partition: what a Query's range condition becomes.
 *
 * <p>A table's sort part is the bare encoded range key. An index entry's is the terminated range
 * component and a digest after it, so there a single value is itself a range. Both kinds offer the
 * same conditions; {@link Kind} says which.
 *
 * @param from inclusive; empty is the partition's beginning
 * @param to exclusive; null is the partition's end
 */
public record SortRange(Bytes from, Bytes to) {
  /** The whole partition. */
  public static final SortRange ALL = new SortRange(Bytes.EMPTY, null);

  public SortRange {
    Objects.requireNonNull(from, "from");
  }

  public boolean contains(Bytes sort) {
    return from.compareTo(sort) <= 0 && (to == null || sort.compareTo(to) < 0);
  }

  /** Whether no sort part can be in it. */
  public boolean isEmpty() {
    return to != null && from.compareTo(to) >= 0;
  }

  /** What of this range lies after a sort part. */
  public SortRange after(Bytes sort) {
    Bytes next = sort.next();
    return next.compareTo(from) > 0 ? new SortRange(next, to) : this;
  }

  /** What of this range lies before a sort part. */
  public SortRange before(Bytes sort) {
    return to == null || sort.compareTo(to) < 0 ? new SortRange(from, sort) : this;
  }
}
