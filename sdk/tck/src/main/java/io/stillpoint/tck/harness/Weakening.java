package io.stillpoint.tck.harness;

/**
 * The ways in which a backend may weaken the storage contract. The engine tolerates all of them.
 */
public enum Weakening {
  /** A range page has only committed entries, but may include part of a concurrent batch. */
  READ_COMMITTED_RANGES,
  /** Derived entries take no expectations, and are not part of a multi-key read's instant. */
  UNLOCKED_DERIVED_ENTRIES,
  /** Concurrent consumers may both delete a queue entry, and a deleted entry may reappear. */
  AT_LEAST_ONCE_QUEUES
}
