package io.stillpoint.format.table;

/**
 * Records a table's moves between instances. Unlike {@link TableSwap}, it remains after a swap, so
 * that a copy restored from a backup can be recognized as outdated.
 *
 * @param cutoverNumber identifies the latest cutover or recovery that this copy's data includes; 0
 *     if the table has never moved
 * @param scanOrderSince when a cutover last changed the scan order, in epoch milliseconds, or 0
 */
public record TableLineage(long cutoverNumber, long scanOrderSince) {
  /** The lineage of a table that has never moved. */
  public static final TableLineage INITIAL = new TableLineage(0, 0);

  /**
   * Returns a cutover number above {@code highest}. Cutover numbers follow the clock, so that one
   * erased by a restore is not issued again.
   */
  public static long nextCutoverNumber(long highest) {
    return Math.max(highest + 1, System.currentTimeMillis());
  }
}
