package io.stillpoint.engine.server;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.engine.admin.CallCounts;
import io.stillpoint.engine.admin.CallStatistics;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.BackendServices;
import io.stillpoint.engine.backend.InstanceQuarantine;
import io.stillpoint.engine.backend.guard.CallCounters;
import io.stillpoint.engine.deployment.ServerRegistry;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Implements {@link CallStatistics} with the guards' counters and the servers' reports. */
@Component
public final class ReportedCalls implements CallStatistics {
  private final BackendDirectory backends;
  private final BackendServices services;
  private final InstanceQuarantine quarantine;
  private final ServerRegistry servers;

  @Activate
  public ReportedCalls(
      @Reference BackendDirectory backends,
      @Reference BackendServices services,
      @Reference InstanceQuarantine quarantine,
      @Reference ServerRegistry servers) {
    this.backends = backends;
    this.services = services;
    this.quarantine = quarantine;
    this.servers = servers;
  }

  @Override
  public Reading read(String instance) {
    CallCounters counters = services.counters(instance);
    Availability availability = availability(instance);
    boolean embedded = availability != Availability.DOWN && !backends.isShared(instance);
    return new Reading(availability, embedded, counters.total(), counters.recent());
  }

  private Availability availability(String instance) {
    boolean connected =
        backends.instances().stream()
            .filter(state -> state.name().equals(instance) && state.admitted() && !state.rejected())
            .anyMatch(state -> state.properties().status() == InstanceStatus.SERVING);
    if (!connected) {
      return Availability.DOWN;
    }
    return quarantine.hasTripped(instance) ? Availability.QUARANTINED : Availability.SERVING;
  }

  @Override
  public List<PeerReading> readPeers(String instance) {
    if (!backends.isShared(instance)) {
      return List.of();
    }
    return servers.lastSeen().stream()
        .map(report ->
            new PeerReading(
                report.id(),
                report.details().bundles(),
                report.shared().getOrDefault(instance, CallCounts.NONE)))
        .toList();
  }
}
