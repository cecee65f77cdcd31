package io.stillpoint.api.storage;

import io.stillpoint.api.bytes.Bytes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A half-open range of sort keys within one partition.
 *
 * @param from the inclusive lower bound; empty for the start of the partition
 * @param to the exclusive upper bound; null for the end of the partition
 */
public record SortRange(Bytes from, @Nullable Bytes to) {
  /** The whole partition. */
  public static final SortRange ALL = new SortRange(Bytes.EMPTY, null);

  public SortRange {
    Objects.requireNonNull(from, "from");
  }

  public boolean contains(Bytes sort) {
    return from.compareTo(sort) <= 0 && (to == null || sort.compareTo(to) < 0);
  }

  /** Returns whether the bounds exclude every sort key. */
  public boolean isEmpty() {
    return to != null && from.compareTo(to) >= 0;
  }

  /** Returns the part of this range strictly after a sort key. */
  public SortRange after(Bytes sort) {
    Bytes next = sort.next();
    return next.compareTo(from) > 0 ? new SortRange(next, to) : this;
  }

  /** Returns the part of this range strictly before a sort key. */
  public SortRange before(Bytes sort) {
    return to == null || sort.compareTo(to) < 0 ? new SortRange(from, sort) : this;
  }
}
