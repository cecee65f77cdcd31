package io.stillpoint.engine.server;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.admin.Servers.Status;
import io.stillpoint.engine.deployment.ServerRegistry;
import io.stillpoint.engine.deployment.ServerRegistry.Peer;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.engine.warmup.PeerCoverage;
import io.stillpoint.protocol.error.ServiceException;
import java.time.Duration;
import java.util.Collection;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Reads from the other servers' reports whether they can stand in for this one. */
@Component(service = PeerCoverage.class)
public final class ServingPeers implements PeerCoverage {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration MAX_AGE =
      ServerRegistry.HEARTBEAT_INTERVAL.multipliedBy(2).plusSeconds(1);

  private final ServerRegistry servers;
  private final EngineClock clock;

  @Activate
  public ServingPeers(@Reference ServerRegistry servers, @Reference EngineClock clock) {
    this.servers = servers;
    this.clock = clock;
  }

  @Override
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
