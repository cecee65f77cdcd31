package io.stillpoint.engine.deployment;

import java.util.Set;

/** What the deployment record of a clone has inherited from the original. */
public interface OriginalsDeclarations {
  /**
   * Removes all that leads to the original, and signs the rest under the current deployment ID.
   * Blocks, and can be repeated.
   *
   * @param keptInstances the instances that are the clone's own
   */
  void detach(Set<String> keptInstances);
}
