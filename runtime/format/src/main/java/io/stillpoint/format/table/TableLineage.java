package io.stillpoint.format.table;

/**
 * Records a table's moves between instances. Unlike {@link TableSwap}, it remains after a swap, so
 * that a copy restored from a backup can be recognized as outdated.
 *
 * @param cutoverNumber identifies the latest cutover or recovery that this copy's data includes; 0
 *     if the table has never moved
 * @param scanOrderSince 0 while the table has the scan order with which it was created, and
 *     otherwise a number that identifies the move that gave it its order
 * @param beganInKeyOrder whether a table that has left its first scan order is known to have been
 *     created in key order
 */
public record TableLineage(long cutoverNumber, long scanOrderSince, boolean beganInKeyOrder) {
  /** The lineage of a table that has never moved. */
  public static final TableLineage INITIAL = new TableLineage(0, 0, false);

  /**
   * Returns a cutover number above {@code highest}. Cutover numbers follow the clock, so that one
   * erased by a restore is not issued again.
   */
  public static long nextCutoverNumber(long highest) {
    return Math.max(highest + 1, System.currentTimeMillis());
  }

  public TableLineage withCutoverNumber(long number) {
    return new TableLineage(number, scanOrderSince, beganInKeyOrder);
  }

  /**
   * Returns the lineage of a copy on another instance. Two instances are known to scan alike only
   * if both scan in key order.
   */
  public TableLineage movedBetween(boolean fromKeyOrder, boolean toKeyOrder) {
    if (fromKeyOrder && toKeyOrder) {
      return this;
    } else if (toKeyOrder && beganInKeyOrder) {
      return new TableLineage(cutoverNumber, 0, false);
    }
    return new TableLineage(
        cutoverNumber,
        nextCutoverNumber(Math.max(cutoverNumber, scanOrderSince)),
        scanOrderSince == 0 ? fromKeyOrder : beganInKeyOrder);
  }
}
