package io.stillpoint.postgres.storage;

import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * A set of fixed size that forgets a key when another one has the same hash slot. It suits
 * predictions, where a wrong answer costs only time. Thread-safe, and never blocks.
 */
final class RecentKeys<K> {
  private static final int SLOTS = 256;

  private final AtomicReferenceArray<K> slots = new AtomicReferenceArray<>(SLOTS);

  boolean contains(K key) {
    return key.equals(slots.get(slotOf(key)));
  }

  /** Adds or removes a key. Either may also remove another key. */
  void set(K key, boolean present) {
    slots.set(slotOf(key), present ? key : null);
  }

  private int slotOf(K key) {
    return Math.floorMod(key.hashCode(), SLOTS);
  }
}
