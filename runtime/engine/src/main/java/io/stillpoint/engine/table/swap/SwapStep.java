package io.stillpoint.engine.table.swap;

/**
 * The milestones of a swap, in order. Tests inject writes and crashes after each one. See
 * docs/internals/swap.md.
 */
public enum SwapStep {
  /** Every write to the source now records dirty keys. */
  CAPTURING,
  /** The target table has been created, or an existing copy has been reused. */
  CREATED,
  /** One page has been copied. */
  LOADING,
  /** The whole table has been copied. */
  LOADED,
  /** A catch-up has ended. Reported before verification and before each cutover attempt. */
  CAUGHT_UP,
  /** Source and target match, except under dirty keys. */
  VERIFIED,

  /** Writes are paused. */
  PAUSED,
  /** The last dirty keys have been replicated, and the target is stamped as complete. */
  DRAINED,
  /** The source has the role MOVED. This is the commit point. */
  MOVED,
  /** The target serves the table. */
  SERVING,
  /** The name registry points to the target. */
  REGISTERED,
  /** The swap record has the state CUT_OVER. */
  RECORDED,
  /** Dirty-key capture has stopped. */
  RELEASED,
  /** The inactive copy has been deleted. */
  DROPPED,
  /** The dirty keys have been deleted. */
  CLEARED,
  /** The swap record has the state ENDED. */
  ENDED;

  /** Reports that the named table has reached a step. */
  public record Event(String table, SwapStep step) {}
}
