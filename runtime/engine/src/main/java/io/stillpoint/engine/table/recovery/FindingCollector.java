package io.stillpoint.engine.table.recovery;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.admin.Deployment;
import io.stillpoint.engine.admin.Finding;
import io.stillpoint.engine.admin.FindingSource;
import io.stillpoint.engine.admin.RecoveryPlan;
import io.stillpoint.engine.admin.RecoveryPlanner;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.InstanceState;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.Timelines;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes the plan of {@code recover} from the findings of all features. */
@Component(service = RecoveryPlanner.class)
public final class FindingCollector implements RecoveryPlanner {
  private static final Logger LOG = LoggerFactory.getLogger(FindingCollector.class);

  /** Several servers take about ten seconds to agree that a database was rolled back. */
  private static final Duration VERDICT_TIMEOUT = Duration.ofSeconds(20);

  /** A restore often ends the connections. An instance that takes longer is reported as down. */
  private static final Duration RECONNECT_TIMEOUT = Duration.ofSeconds(6);

  private static final Duration REVIEW_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  private final BackendDirectory backends;
  private final Metadata metadata;
  private final Timelines timelines;
  private final Deployment deployment;
  private final List<FindingSource> sources;

  @Activate
  public FindingCollector(
      @Reference BackendDirectory backends,
      @Reference Metadata metadata,
      @Reference Timelines timelines,
      @Reference Deployment deployment,
      @Reference(
              service = FindingSource.class,
              cardinality = ReferenceCardinality.MULTIPLE,
              policyOption = ReferencePolicyOption.GREEDY)
          List<FindingSource> sources) {
    this.backends = backends;
    this.metadata = metadata;
    this.timelines = timelines;
    this.deployment = deployment;
    // The order of registration differs between servers, but a plan's code must not.
    this.sources =
        sources.stream()
            .sorted(Comparator.comparing(source -> source.getClass().getName()))
            .toList();
  }

  @Override
  public RecoveryPlan plan() {
    // A remedy may have just changed which instances and backup store this server should use.
    deployment.catchUp();
    awaitVerdicts();
    List<RecoveryPlan.Section> sections = new ArrayList<>();
    sources.forEach(source -> sections.add(RecoveryPlan.Section.examine(source)));
    for (Finding.Area area : Finding.Area.values()) {
      if (sources.stream().noneMatch(source -> source.area() == area)) {
        sections.add(
            new RecoveryPlan.Section(
                area, List.of(), Optional.of("That part of the server is not running.")));
      }
    }
    return new RecoveryPlan(sections);
  }

  /** Brings the periodic check forward, so that the plan covers a restore of a moment ago. */
  private void awaitVerdicts() {
    Deadline reconnect = Deadline.after(RECONNECT_TIMEOUT);
    Set<String> decided = new HashSet<>();
    Wait.until(
        Deadline.after(VERDICT_TIMEOUT),
        POLL_INTERVAL,
        () -> reviewAll(decided) || (reconnect.hasPassed() && !isDeciding()));
  }

  /** Adds the instances that have a current verdict, and returns whether all have one. */
  private boolean reviewAll(Set<String> decided) {
    List<InstanceState> instances = backends.instances();
    for (InstanceState instance : instances) {
      if (!decided.contains(instance.name()) && (instance.isRefused() || review(instance))) {
        decided.add(instance.name());
      }
    }
    return instances.stream().map(InstanceState::name).allMatch(decided::contains);
  }

  /** Returns whether an instance has just been verified, and serves. */
  private boolean review(InstanceState instance) {
    if (!instance.isServing()) {
      return false;
    }
    try {
      timelines.review(instance.name(), Deadline.after(REVIEW_TIMEOUT));
      return backends.isServing(instance.name());
    } catch (StorageException | ServiceException e) {
      LOG.debug("Cannot verify the instance '{}': {}", instance.name(), e.getMessage());
      return false;
    }
  }

  /** No other instance is verified while the home is refused or down, so waiting would not help. */
  private boolean isDeciding() {
    boolean homeServes = backends.isServing(metadata.home());
    return backends.instances().stream()
        .filter(instance -> homeServes || metadata.isHome(instance.name()))
        .anyMatch(FindingCollector::awaitsVerdict);
  }

  private static boolean awaitsVerdict(InstanceState instance) {
    return instance.properties().status() == InstanceStatus.SERVING
        && !instance.isRefused()
        && !instance.admitted();
  }
}
