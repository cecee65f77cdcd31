package io.stillpoint.engine.deployment.signed;

import java.time.Instant;

/**
 * Knows what a restore of the home may have undone, even if no server has outlived that restore.
 */
public interface OutsideEvidence {
  /** Why a job waits while {@link #suspectsRollbackSince} is true. */
  String WAIT_REASON =
      "Waiting for the backup store to show whether the home was rolled back. If this lasts over a minute, run recover.";

  /**
   * Applies the revocations and the deployment record that were saved outside the home. Only logs a
   * failure to read them. Can block for as long as the backup store does, and fails if the metadata
   * store does.
   */
  void apply();

  /**
   * Returns whether work that was accepted at this time must wait, because it may have been revived
   * by a rollback that has no timeline yet. A backup store that cannot be read raises no suspicion.
   * Blocks for a few seconds at most, and fails if the metadata store does.
   */
  boolean suspectsRollbackSince(Instant accepted);
}
