package io.stillpoint.tck.harness;

/** The points at which the TCK can pause a backend call. */
public enum PausePoint {
  /**
   * While opening a snapshot: the read view is established and only the catalog record has been
   * read.
   */
  AFTER_DEFINITION,
  /**
   * While opening a snapshot: the catalog record has been checked, but no item has been read or
   * copied.
   */
  BEFORE_ITEMS,
  /** While deleting a table: after the check for readers and before any data is dropped. */
  BETWEEN_PROBE_AND_DROPS
}
