package io.stillpoint.engine.admin;

import io.stillpoint.migration.admin.Migrations;

/**
 * What an operator can ask of a job, swap or migration. Their summaries list the actions that the
 * current state allows, so that no user interface has to know the rules. The command checks again.
 */
public enum JobAction {
  /** {@link Jobs#cancel}. */
  CANCEL,
  /** {@link Swaps#abort} or {@link Migrations#abort}. */
  ABORT,
  /** {@link Swaps#back}. */
  BACK,
  /** {@link Swaps#finish} or {@link Migrations#finish}. */
  FINISH,
  /** {@link Migrations#compare}. */
  COMPARE,
  /** {@link Migrations#resynchronize}. */
  RESYNC
}
