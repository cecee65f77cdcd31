package io.stillpoint.engine.deployment.signed;

/**
 * Knows what a restore of the home may have undone, even if no server has outlived that restore.
 */
public interface OutsideEvidence {
  /**
   * Applies the revocations and the deployment record that were saved outside the home. Only logs a
   * failure to read them. Can block for as long as the backup store does, and fails if the metadata
   * store does.
   */
  void apply();
}
