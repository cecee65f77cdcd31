package io.stillpoint.engine.deployment;

import java.util.Set;

/**
 * What a clone has inherited from the original under the original's master key: the deployment
 * record, the access keys and the signatures. Methods block, and fail as those of {@link Metadata}
 * do. Implementations are thread-safe.
 */
public interface OriginalsDeclarations {
  /**
   * What a detachment gives up because this server's master key cannot vouch for it.
   *
   * @param accessKeys the names of the active keys that it does not decrypt
   * @param storedRecord whether it has not signed the deployment record in the metadata store
   */
  record Unverifiable(Set<String> accessKeys, boolean storedRecord) {
    public static final Unverifiable NOTHING = new Unverifiable(Set.of(), false);
  }

  /** Returns what {@link #detach} would give up for lack of the original's master key. */
  Unverifiable unverifiable();

  /**
   * Saves what this server can verify in its data folder, because no signature holds under a new
   * deployment ID. Changes nothing that is inherited.
   *
   * @param confirmed what the operator has agreed to give up
   * @throws io.stillpoint.engine.admin.AdminException if something else is unverifiable now
   */
  void prepare(Unverifiable confirmed);

  /**
   * Removes all that leads to the original or is unverifiable, and signs the rest. Call it once the
   * deployment has its new ID. Can be repeated.
   *
   * @param keptInstances the instances that are the clone's own
   */
  void detach(Set<String> keptInstances);
}
