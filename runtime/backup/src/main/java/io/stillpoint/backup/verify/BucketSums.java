package io.stillpoint.backup.verify;

import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;

/**
 * Finds the items whose derived entries may be wrong, from scans alone. Thread-safe.
 *
 * <p>Each item belongs to a bucket. The bucket's sum gains the checksums of the entries that the
 * item should have, and loses those of the entries that it has. If the two agree, the sum is zero.
 * A write during the scan can also unbalance a bucket, so a sum only gives cause for suspicion.
 */
final class BucketSums {
  private static final int BUCKET_BITS = 20;

  private final AtomicIntegerArray sums = new AtomicIntegerArray(1 << BUCKET_BITS);

  /** Counts an entry that an item should have in a space. */
  void addExpected(EntryKey item, int space, Entry entry) {
    sums.addAndGet(bucket(item), checksum(space, entry));
  }

  /** Counts an entry of an item that a space has. */
  void addFound(EntryKey item, int space, Entry entry) {
    sums.addAndGet(bucket(item), -checksum(space, entry));
  }

  /** Unbalances the bucket of an item that cannot be parsed. */
  void addDamaged(EntryKey item) {
    sums.incrementAndGet(bucket(item));
  }

  boolean isSuspect(EntryKey item) {
    return sums.get(bucket(item)) != 0;
  }

  boolean hasSuspects() {
    return IntStream.range(0, sums.length()).anyMatch(bucket -> sums.get(bucket) != 0);
  }

  private static int bucket(EntryKey item) {
    return Check.checksum(item.partition(), item.sort()) >>> (Integer.SIZE - BUCKET_BITS);
  }

  /** The factor tells equal entries of two spaces apart. It is odd, so that no bit is lost. */
  private static int checksum(int space, Entry entry) {
    return Check.checksum(entry.key().partition(), entry.key().sort(), entry.value())
        * (2 * space + 1);
  }
}
