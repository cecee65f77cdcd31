package io.stillpoint.support.snapshot;

import io.stillpoint.support.hook.TestHook;

/**
 * Observes the snapshots of one instance, so that tests can pause them and shorten their pages
 * (SNAP-9). A backend extends it with its own steps.
 */
public interface SnapshotListener extends TestHook {
  /** Returns the maximum number of entries per snapshot page. */
  default int pageEntries() {
    return 1000;
  }

  /**
   * Runs when an opening snapshot has read the table's definition. Its point in time may not be
   * fixed yet.
   */
  default void afterDefinitionRead() {}

  /** Runs when an opening snapshot has passed all checks, before it reads any item. */
  default void beforeItems() {}
}
