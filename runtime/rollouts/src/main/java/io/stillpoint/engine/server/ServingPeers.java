package io.stillpoint.engine.server;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.admin.Servers.Status;
import io.stillpoint.engine.deployment.ServerRegistry;
import io.stillpoint.engine.deployment.ServerRegistry.Peer;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.protocol.error.ServiceException;
import java.time.Duration;
import java.util.Collection;

/** Tells whether clients can do without this server. Thread-safe. */
public record ServingPeers(ServerRegistry servers, EngineClock clock) {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration MAX_AGE =
      ServerRegistry.HEARTBEAT_INTERVAL.multipliedBy(2).plusSeconds(1);

  /**
   * Returns whether another server is known to be ready, and to serve all these instances. Blocks.
   */
  public boolean cover(Collection<String> instances) {
    try {
      return servers.livePeers(Deadline.after(TIMEOUT)).stream()
          .anyMatch(peer -> covers(peer, instances, clock));
    } catch (StorageException | ServiceException e) {
      return false;
    }
  }

  /** A starting server reports failed health, and a draining one no shared instances. */
  static boolean covers(Peer peer, Collection<String> instances, EngineClock clock) {
    return peer.age(clock).compareTo(MAX_AGE) < 0
        && ServerReports.toSummary(peer, clock).health() != Status.FAILED
        && peer.report().servingShared().containsAll(instances);
  }
}
