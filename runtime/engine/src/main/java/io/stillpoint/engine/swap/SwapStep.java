package io.stillpoint.engine.swap;

/** The steps of a swap, each named when it is done (docs/operating/swap.md). */
enum SwapStep {
  /** Every write of the source adds dirty keys. */
  CAPTURING,
  /** The target has an empty copy, or its old table is one again. */
  CREATED,
  /** A piece of the snapshot is in the copy. */
  LOADING,
  /** All of the snapshot is. */
  LOADED,
  /** Few dirty keys are left; before the sums are compared, and again before each pause. */
  CAUGHT_UP,
  /** Both sides were the same but for dirty keys. */
  VERIFIED,
  /** The copy says that it is whole but for dirty keys; before each pause that may change sides. */
  WHOLE,
  /** Writes wait. */
  PAUSED,
  /** The last dirty keys are in the copy. */
  CARRIED,
  /** The source has given the table up: the commit point. */
  MOVED,
  /** The target has it. */
  SERVING,
  /** The registry says so. */
  REGISTERED,
  /** The swap's row says so. */
  HELD,
  /** Nobody captures any more. */
  RELEASED,
  /** The other side's table is gone. */
  DROPPED,
  /** No dirty key is left. */
  CLEARED,
  /** The swap's row says that it has ended. */
  ENDED
}
