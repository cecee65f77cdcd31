package io.stillpoint.engine.deployment;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Finding;
import io.stillpoint.engine.admin.Finding.Remedy;
import io.stillpoint.engine.admin.FindingSource;
import io.stillpoint.engine.admin.Jobs;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.InstanceAdmission;
import io.stillpoint.engine.backend.InstanceState;
import io.stillpoint.engine.deployment.ownership.Decision;
import io.stillpoint.engine.deployment.timeline.Timeline;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Tells {@code recover} of the databases that were rolled back or are refused. */
@Component
public final class InstanceFindings implements FindingSource {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  private final BackendDirectory backends;
  private final InstanceAdmission admission;
  private final Metadata metadata;
  private final OwnershipGuard guard;
  private final Timelines timelines;
  private final Jobs jobs;

  @Activate
  public InstanceFindings(
      @Reference BackendDirectory backends,
      @Reference InstanceAdmission admission,
      @Reference Metadata metadata,
      @Reference OwnershipGuard guard,
      @Reference Timelines timelines,
      @Reference Jobs jobs) {
    this.backends = backends;
    this.admission = admission;
    this.metadata = metadata;
    this.guard = guard;
    this.timelines = timelines;
    this.jobs = jobs;
  }

  @Override
  public Finding.Area area() {
    return Finding.Area.INSTANCES;
  }

  @Override
  public List<Finding> findings() {
    return backends.instances().stream()
        .map(InstanceState::name)
        .distinct()
        // Without the metadata store, nothing can be decided about the other instances.
        .filter(instance -> metadata.isHome(instance) || backends.isServing(metadata.home()))
        .filter(instance -> guard.opening(instance).serves())
        .flatMap(instance -> examine(instance).stream())
        .toList();
  }

  private Optional<Finding> examine(String instance) {
    return backends.isServing(instance)
        ? timelines.unacknowledgedRollback(instance).map(timeline -> rolledBack(instance, timeline))
        : admission
            .refusal(instance)
            .flatMap(reason -> timelines.examine(instance, Deadline.after(TIMEOUT)))
            .filter(decision -> !decision.serves())
            .map(decision -> refused(instance, decision));
  }

  private Finding rolledBack(String instance, Timeline timeline) {
    Remedy acknowledge =
        new Remedy(
            "acknowledge",
            "Keeps the database as it is, and ends the warning about the rollback of %s."
                .formatted(Timelines.format(timeline.started())),
            Remedy.Kind.ROUTINE,
            () -> timelines.acknowledge(instance, timeline, Deadline.after(TIMEOUT)));
    String problem =
        RollbackCheck.describe(instance, timeline)
            + (metadata.isHome(instance) ? describeResumedJobs(timeline) : "");
    return new Finding("instance/" + instance, problem, List.of(acknowledge));
  }

  /** Only the operator knows whether the rollback has lost the cancellation of a job. */
  private String describeResumedJobs(Timeline rollback) {
    String resumed;
    try {
      resumed =
          jobs.list().stream()
              .filter(job -> !job.finished() && job.startedAt().isBefore(rollback.started()))
              .filter(job -> job.hasTable() && !job.actions().isEmpty())
              .map(job -> "%s of %s (%s)".formatted(job.kind(), job.table(), job.id()))
              .collect(Collectors.joining(", "));
    } catch (AdminException e) {
      resumed = "see job:list";
    }
    return resumed.isEmpty()
        ? ""
        : " These jobs from before the rollback have not ended: " + resumed + ".";
  }

  private Finding refused(String instance, Decision decision) {
    Remedy accept =
        new Remedy(
            "accept",
            "Serves this database on a new timeline, without the writes that it lacks. Deletes"
                + " nothing now, but clients can then change and delete its tables.",
            Remedy.Kind.DISCARDS_WRITES,
            () -> accept(instance, decision));
    return new Finding(
        "instance/" + instance,
        decision.message(),
        decision.code().offers(Decision.Choice.ACCEPT) ? List.of(accept) : List.of());
  }

  private void accept(String instance, Decision planned) {
    if (!timelines.examine(instance, Deadline.after(TIMEOUT)).equals(Optional.of(planned))) {
      throw new AdminException(
          "The instance '" + instance + "' has just changed. Run recover again.");
    }
    timelines.choose(instance, Deadline.after(TIMEOUT));
    if (!Wait.until(Deadline.after(TIMEOUT), POLL_INTERVAL, () -> backends.isServing(instance))) {
      throw new AdminException(
          "The database was accepted, but '%1$s' does not serve yet. See instance:diag %1$s."
              .formatted(instance));
    }
  }
}
