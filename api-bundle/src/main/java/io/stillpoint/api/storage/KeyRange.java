package io.stillpoint.api.storage;

import io.stillpoint.api.bytes.Bytes;
import java.util.Objects;

/** Which entries of a space a range call walks over. */
public sealed interface KeyRange {
  /** What no key in it is less than. */
  EntryKey first();

  /** What every key in it is less than; null if that is every key of the space. */
  EntryKey end();

  /** Whether no key can be in it. */
  default boolean isEmpty() {
    return end() != null && first().compareTo(end()) >= 0;
  }

  /** Whether it is walked from the greatest key to the least. */
  default boolean backwards() {
    return false;
  }

  /** Only entries whose stored hash is in it; null for all. */
  default Segment segment() {
    return null;
  }

  /**
   * Part of one partition, in sort order or backwards.
   *
   * @param backwards from the greatest sort part to the least
   */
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
   * The whole space in the instance's {@link io.stillpoint.api.backend.ScanOrder}.
   *
   * @param from the least key, inclusive; null to begin at the beginning. A key need not exist. To
   *     go on after an entry, use {@link EntryKey#next}.
   * @param segment only entries whose stored hash is in it; null for all
   */
  record OfSpace(EntryKey from, Segment segment) implements KeyRange {
    @Override
    public EntryKey first() {
      return from == null ? EntryKey.LEAST : from;
    }

    @Override
    public EntryKey end() {
      return null;
    }
  }

  /**
   * A part of a parallel scan: the entries whose stored hash h has {@code (h * total) >> 32 ==
   * number}. Valid for spaces whose values begin with an {@link
   * io.stillpoint.api.storage.EntryHeader}.
   *
   * @param number 0 to total - 1
   * @param total 1 to 1,000,000
   */
  record Segment(int number, int total) {
    public Segment {
      if (total < 1 || number < 0 || number >= total) {
        throw new IllegalArgumentException("segment " + number + " of " + total);
      }
    }

    /** The least unsigned 32-bit hash in it. */
    public long firstHash() {
      return ceiling(number);
    }

    /** The least unsigned 32-bit hash above it, at most 2^32. */
    public long endHash() {
      return ceiling(number + 1);
    }

    private long ceiling(int part) {
      return (((long) part << 32) + total - 1) / total;
    }

    /** Whether an entry of a space with headers is in it. */
    public boolean contains(EntryKey key) {
      return contains(EntryHeader.segmentHash(key.partition()));
    }

    public boolean contains(int hash) {
      return (Integer.toUnsignedLong(hash) * total) >>> 32 == number;
    }
  }
}
