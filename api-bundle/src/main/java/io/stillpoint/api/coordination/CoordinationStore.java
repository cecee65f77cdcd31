package io.stillpoint.api.coordination;

import io.stillpoint.api.error.UnsupportedException;
import io.stillpoint.api.storage.Deadline;
import java.util.Optional;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * The durable, linearizable stores in which servers keep metadata and coordinate work (COORD-1 to
 * COORD-10).
 *
 * <p>This service is optional; register it with the same properties as the instance's storage
 * engine, and before it. For a backend without one, the server builds a store on a hidden table.
 *
 * <p>All stores must be thread-safe. Each call blocks no longer than its deadline, and each change
 * is one short transaction. Any call may throw {@code TransientException} (not applied), {@code
 * OutcomeUnknownException} (possibly applied) or {@code InternalException}.
 */
@ConsumerType
public interface CoordinationStore {
  /** Returns the compare-and-set key-value store (COORD-1). */
  VersionedKeyValueStore keyValues();

  /** Returns the log of multi-step operations (COORD-3). */
  Intents intents();

  /** Returns the background job queue (COORD-5). */
  JobQueue jobs();

  /**
   * Returns the store of resource owners and their actions (COORD-4). This facet is optional, and
   * the engine does not use it.
   *
   * @throws UnsupportedException if the backend does not have the facet
   */
  default Ownership ownership() {
    throw new UnsupportedException("This coordination store has no Ownership facet.");
  }

  /** Returns the store of atomically published records (COORD-2). */
  Publications publications();

  /** Returns the current recovery epoch (COORD-7). */
  Epoch epoch(Deadline deadline);

  /** Returns whether another server currently has this store open. */
  default boolean hasOtherServers(Deadline deadline) {
    return false;
  }

  /** Returns the facet that a store needs to be the source or target of a move (COORD-11). */
  default Optional<StoreTransfer> transfer() {
    return Optional.empty();
  }
}
