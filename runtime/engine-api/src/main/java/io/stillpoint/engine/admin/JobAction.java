package io.stillpoint.engine.admin;

/**
 * What an operator can ask of a job, swap or migration. Their summaries list the actions that the
 * current state allows, so that no user interface has to know the rules. The command checks again.
 */
public enum JobAction {
  /** {@link Jobs#cancel}. */
  CANCEL,
  /** {@link Swaps#abort} or {@code migration:abort}. */
  ABORT,
  /** {@link Swaps#back}. */
  BACK,
  /** {@link Swaps#finish} or {@code migration:finish}. */
  FINISH,
  /** {@code migration:compare}. */
  COMPARE,
  /** {@code migration:resync}. */
  RESYNC
}
