package io.stillpoint.engine.server;

import io.stillpoint.engine.PeerReadiness;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.BackendServices;
import io.stillpoint.engine.backend.InstanceState;
import io.stillpoint.engine.backend.RequestSuspensions;
import io.stillpoint.engine.catalog.RegistryCache;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.ServerRegistry.Peer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Fails readiness while another server would serve clients better; see {@link PeerComparison}.
 *
 * <p>Without its home, a server cannot read the others' reports. It then asks what came first. If
 * the metadata store answered until this server stopped or replaced the home's service, the fault
 * is here. Otherwise the database may be down for all. Thread-safe, and never blocks.
 */
@Component(
    service = {SharedInstancesCheck.class, PeerReadiness.class, HealthCheck.class},
    property = {"hc.name=shared instances", "hc.tags=ready"})
public final class SharedInstancesCheck implements PeerReadiness, HealthCheck {
  private final BackendDirectory backends;
  private final BackendServices services;
  private final RequestSuspensions suspensions;
  private final Metadata metadata;
  private final RegistryCache tables;

  private volatile PeerComparison comparison = PeerComparison.NO_PEERS;

  /** The generation of the home's service through which the reports were last read. */
  private volatile long workingHome;

  /** The instances whose version has failed its probation. They do not count as serving. */
  private volatile Set<String> failing = Set.of();

  /** The instances that this check has seen working. */
  private final Set<String> worked = ConcurrentHashMap.newKeySet();

  /** Whether a heartbeat has tried to read the reports from a serving home. */
  private volatile boolean askedPeers;

  @Activate
  public SharedInstancesCheck(
      @Reference BackendDirectory backends,
      @Reference BackendServices services,
      @Reference RequestSuspensions suspensions,
      @Reference Metadata metadata,
      @Reference RegistryCache registrations) {
    this.backends = backends;
    this.services = services;
    this.suspensions = suspensions;
    this.metadata = metadata;
    tables = registrations;
  }

  void heartbeatSucceeded(List<Peer> peers, Set<String> failingInstances) {
    failing = failingInstances;
    workingHome = homeGeneration();
    comparison = comparison.after(peers, ownInstances());
    askedPeers = true;
  }

  /** Forgets the reports, which age unnoticed, unless this server has cut itself off from them. */
  void heartbeatMissed() {
    if (backends.isServing(metadata.home())) {
      askedPeers = true;
    }
    if (!isSuspended(metadata.home()) && !hasBrokenItsHome()) {
      comparison = PeerComparison.NO_PEERS;
    }
  }

  @Override
  public boolean isReady() {
    return problem().isEmpty();
  }

  @Override
  public Result execute() {
    return problem()
        .map(text -> new Result(Result.Status.CRITICAL, text + " See backend:list."))
        .orElseGet(() -> new Result(Result.Status.OK, "No other server serves more"));
  }

  private Optional<String> problem() {
    String home = metadata.home();
    if (services.isExcluded(home)) {
      return Optional.of("The bundle of the home instance '" + home + "' is stuck.");
    } else if (comparison.hasPeers() && !isSuspended(home) && hasBrokenItsHome()) {
      return Optional.of(
          "The home instance '" + home + "' has not worked since this server stopped it.");
    } else if (!askedPeers && backends.isShared(home) && lacksTables()) {
      return Optional.of(
          "An instance does not serve, and it is not known yet whether it does on another server.");
    }
    return comparison
        .findBetterThan(ownInstances())
        .map(better ->
            "Server %s serves %s, and this server does not."
                .formatted(better.server(), String.join(", ", better.instances())));
  }

  private boolean lacksTables() {
    return tables.outage().isEmpty() && tables.listedInstances().stream().anyMatch(this::isOut);
  }

  private boolean hasBrokenItsHome() {
    return homeGeneration() != workingHome && tables.outage().isPresent();
  }

  private long homeGeneration() {
    return services.generation(metadata.home());
  }

  private PeerComparison.Own ownInstances() {
    Set<String> running =
        backends.instances().stream().map(InstanceState::name).collect(Collectors.toSet());
    running.stream().filter(this::works).forEach(worked::add);
    return new PeerComparison.Own(
        running.stream()
            .filter(name -> works(name) && backends.isShared(name))
            .collect(Collectors.toSet()),
        name -> running.contains(name) && isOut(name),
        // An instance that a rollout is adding or removing holds no table.
        name ->
            !(running.contains(name) && worked.contains(name))
                && isOut(name)
                && (services.isExcluded(name) || tables.listedInstances().contains(name)));
  }

  private boolean isOut(String instance) {
    return !isSuspended(instance) && !works(instance);
  }

  private boolean works(String instance) {
    return backends.isServing(instance) && !failing.contains(instance);
  }

  private boolean isSuspended(String instance) {
    return suspensions.find(instance) != null;
  }
}
