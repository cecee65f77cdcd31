package io.stillpoint.sqlite.snapshot;

/**
 * Limits the size of a snapshot page. The byte limit bounds memory use even when item sizes vary
 * widely (SNAP-7).
 *
 * @param entries the maximum number of entries, at least 1
 * @param bytes the limit on keys plus values; the entry that reaches it ends the page
 */
record PageBounds(int entries, long bytes) {
  /** About one megabyte per snapshot. Larger pages are not faster. */
  private static final long MAX_BYTES = 1L << 20;

  PageBounds(int entries) {
    this(entries, MAX_BYTES);
  }
}
