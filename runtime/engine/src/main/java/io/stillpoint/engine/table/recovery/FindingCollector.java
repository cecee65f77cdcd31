package io.stillpoint.engine.table.recovery;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.admin.FindingSource;
import io.stillpoint.engine.admin.RecoveryPlan;
import io.stillpoint.engine.admin.RecoveryPlanner;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.InstanceState;
import io.stillpoint.engine.backend.Verdict;
import io.stillpoint.engine.deployment.Timelines;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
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

  private static final Duration REVIEW_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final BackendDirectory backends;
  private final Timelines timelines;
  private final List<FindingSource> sources;

  @Activate
  public FindingCollector(
      @Reference BackendDirectory backends,
      @Reference Timelines timelines,
      @Reference(
              service = FindingSource.class,
              cardinality = ReferenceCardinality.MULTIPLE,
              policyOption = ReferencePolicyOption.GREEDY)
          List<FindingSource> sources) {
    this.backends = backends;
    this.timelines = timelines;
    // The order of registration differs between servers, but a plan's code must not.
    this.sources =
        sources.stream()
            .sorted(Comparator.comparing(source -> source.getClass().getName()))
            .toList();
  }

  @Override
  public RecoveryPlan plan() {
    awaitVerdicts();
    return new RecoveryPlan(sources.stream().map(RecoveryPlan.Section::examine).toList());
  }

  /** Brings the periodic check forward, so that the plan covers a restore of a moment ago. */
  private void awaitVerdicts() {
    Deadline deadline = Deadline.after(VERDICT_TIMEOUT);
    backends.instances().stream().filter(InstanceState::isServing).forEach(this::review);
    Wait.until(deadline, POLL_INTERVAL, this::hasVerdicts);
  }

  private void review(InstanceState instance) {
    try {
      timelines.review(instance.name(), Deadline.after(REVIEW_TIMEOUT));
    } catch (StorageException | ServiceException e) {
      LOG.debug("Cannot verify the instance '{}': {}", instance.name(), e.getMessage());
    }
  }

  /** A refusal ends the wait, because no other instance is verified while the home is refused. */
  private boolean hasVerdicts() {
    List<InstanceState> instances = backends.instances();
    return instances.stream().anyMatch(InstanceState::isRefused)
        || instances.stream().noneMatch(FindingCollector::awaitsVerdict);
  }

  private static boolean awaitsVerdict(InstanceState instance) {
    return instance.properties().status() == InstanceStatus.SERVING
        && instance.admission() == Verdict.Kind.PENDING;
  }
}
