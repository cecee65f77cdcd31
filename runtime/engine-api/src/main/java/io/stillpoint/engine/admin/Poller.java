package io.stillpoint.engine.admin;

import org.osgi.annotation.versioning.ProviderType;

/**
 * Gives access to the engine's background reconciliation (OPS-4). The poller brings instances into
 * service, completes interrupted table creations and deletions, applies scheduled state transitions
 * and starts index backfills. It runs on events, when a transition is due, and at least every 10
 * seconds. Implementations are thread-safe.
 */
@ProviderType
public interface Poller {
  /**
   * Returns the current status. May block for a few seconds to read the pending operations from the
   * metadata store; a failure to read them is reported in {@link PollerStatus#problem()}.
   */
  PollerStatus status();

  /** Requests a reconciliation pass and a retry of deferred drops, without waiting for them. */
  void wake();
}
