package io.stillpoint.engine.write;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.KeyLock;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.StorageEngine;
import java.util.List;

/** The keys of a write that other servers' writers have overtaken again and again. */
final class LockedKeys {
  /** After so many mismatches the keys are locked before the next attempt. */
  static final int AFTER = 3;

  /** Others wait for so long at most. */
  private static final long MOST_NANOS = 1_000_000_000;

  private LockedKeys() {}

  /**
   * Locks the keys of an attempt, index entries too: whoever has changed the item waits for those.
   *
   * @return null if the backend cannot do that, or others have them
   */
  static KeyLock lock(StorageEngine engine, Plan plan, Deadline deadline) {
    List<ReadKey> keys =
        plan.changes().stream()
            .map(change -> new ReadKey(change.table(), change.space(), change.key()))
            .toList();
    long nanos = Math.min(MOST_NANOS, deadline.remainingNanos());
    try {
      return engine
          .lock(plan.batch().tables(), keys, new Deadline(System.nanoTime() + nanos))
          .orElse(null);
    } catch (TransientException e) {
      return null;
    }
  }

  /** Takes over what is there of the items that the write looks at. */
  static void learn(KeyLock held, Plan plan, List<ItemWrite> writes, List<Entry> currents) {
    List<Change> changes = plan.changes();
    for (int i = 0; i < changes.size(); i++) {
      int item = plan.owner(i);
      if (item >= 0 && !writes.get(item).isBlind()) {
        currents.set(item, held.entries().get(i));
      }
    }
  }
}
