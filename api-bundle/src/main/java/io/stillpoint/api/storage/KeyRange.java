package io.stillpoint.api.storage;

import io.stillpoint.api.bytes.Bytes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Selects the entries of a range read: part of one partition, or a scan of the whole space. */
public sealed interface KeyRange {
  /** Returns the inclusive lower bound. */
  EntryKey first();

  /** Returns the exclusive upper bound, or null if there is none. */
  @Nullable EntryKey end();

  /** Returns whether the bounds exclude every key. */
  default boolean isEmpty() {
    EntryKey end = end();
    return end != null && first().compareTo(end) >= 0;
  }

  /** Returns whether entries are read in descending key order. */
  default boolean backwards() {
    return false;
  }

  /** Returns the segment to filter by, or null for no filter. */
  default @Nullable Segment segment() {
    return null;
  }

  /** A range of sort keys within one partition, as used by Query. */
  record OfPartition(Bytes partition, SortRange sorts, boolean backwards) implements KeyRange {
    public OfPartition {
      Objects.requireNonNull(partition, "partition");
      Objects.requireNonNull(sorts, "sorts");
    }

    @Override
    public EntryKey first() {
      return new EntryKey(partition, sorts.from());
    }

    @Override
    public EntryKey end() {
      return sorts.to() == null
          ? new EntryKey(partition.next(), Bytes.EMPTY)
          : new EntryKey(partition, sorts.to());
    }
  }

  /**
   * A scan in the instance's {@link io.stillpoint.api.backend.ScanOrder}.
   *
   * @param from the inclusive start, which need not exist, or null for the beginning; use {@link
   *     EntryKey#next} to resume after an entry
   * @param segment the segment to filter by, or null for no filter
   */
  record OfSpace(@Nullable EntryKey from, @Nullable Segment segment) implements KeyRange {
    @Override
    public EntryKey first() {
      return from == null ? EntryKey.LEAST : from;
    }

    @Override
    public @Nullable EntryKey end() {
      return null;
    }
  }

  /**
   * One segment of a parallel scan: the entries whose unsigned {@link EntryHeader#hash} satisfies
   * {@code (hash * total) >> 32 == number}. Applies only to item and index spaces.
   *
   * @param number 0 to total - 1
   * @param total 1 to 1,000,000
   */
  record Segment(int number, int total) {
    public Segment {
      if (total < 1 || number < 0 || number >= total) {
        throw new IllegalArgumentException("invalid segment " + number + " of " + total);
      }
    }

    /** Returns the inclusive lower bound of the unsigned hash. */
    public long firstHash() {
      return ceiling(number);
    }

    /** Returns the exclusive upper bound of the unsigned hash, at most 2^32. */
    public long endHash() {
      return ceiling(number + 1);
    }

    private long ceiling(int part) {
      return (((long) part << 32) + total - 1) / total;
    }

    /** Returns whether the key's partition hashes into this segment. */
    public boolean contains(EntryKey key) {
      return contains(EntryHeader.segmentHash(key.partition()));
    }

    public boolean contains(int hash) {
      return (Integer.toUnsignedLong(hash) * total) >>> 32 == number;
    }
  }
}
