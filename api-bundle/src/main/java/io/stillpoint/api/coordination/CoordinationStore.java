package io.stillpoint.api.coordination;

import io.stillpoint.api.storage.Deadline;
import org.osgi.annotation.versioning.ProviderType;

/**
 * What the control plane stands on: small, durable, linearizable stores, each for one semantic of
 * requirements COORD-1 to COORD-10. Registered as an OSGi service beside the instance's {@link
 * io.stillpoint.api.storage.StorageEngine}, with the same instance property. Thread safe; every
 * call blocks at most until its deadline.
 *
 * <p>Every change is one short transaction. Each call of each store may throw {@link
 * io.stillpoint.api.error.TransientException} (surely not applied), {@link
 * io.stillpoint.api.error.OutcomeUnknownException} (perhaps applied; the method says how the caller
 * finds out) and {@link io.stillpoint.api.error.InternalException} (the database refused a
 * statement); a refusal of the semantic is an answer of its own and has changed nothing.
 *
 * <p>The engine uses the store of the home instance; of the others it asks the epoch alone, which
 * tells an index build that the database went back. A backend that registers none holds tables all
 * the same, and cannot be the home instance.
 */
@ProviderType
public interface CoordinationStore {
  /** Rows that change by compare and set (COORD-1). */
  VersionedKeyValueStore keyValues();

  /** Operations that are begun once and at most one at a time for each scope (COORD-3). */
  Intents intents();

  /** Work that one worker at a time does (COORD-5). */
  JobQueue jobs();

  /** Resources that have one owner at a time, and what owners did (COORD-4). */
  Ownership ownership();

  /** Sets of parts that appear whole or not at all (COORD-2). */
  Publications publications();

  /** The epoch under which tokens are issued now (COORD-7). */
  Epoch epoch(Deadline deadline);

  /**
   * Whether other servers have the store open at this moment. Never so where a database has one
   * owner.
   */
  default boolean hasOtherServers(Deadline deadline) {
    return false;
  }
}
