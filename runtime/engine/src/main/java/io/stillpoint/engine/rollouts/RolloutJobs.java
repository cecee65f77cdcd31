package io.stillpoint.engine.rollouts;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.coordination.JobQueue;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.JobAction;
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.engine.admin.Progress;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.MetadataCollection;
import io.stillpoint.engine.deployment.ServerRegistry;
import io.stillpoint.engine.deployment.signed.DeploymentStore;
import io.stillpoint.engine.deployment.signed.Rollout;
import io.stillpoint.engine.job.JobDescription;
import io.stillpoint.engine.job.JobHandler;
import io.stillpoint.engine.job.JobKind;
import io.stillpoint.engine.job.JobReport;
import io.stillpoint.engine.time.EngineClock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The kind of the jobs that drive {@link Rollout}s. Their state is in the signed record, not in the
 * queue.
 */
record RolloutJobs(
    EngineClock clock,
    Metadata metadata,
    ServerRegistry servers,
    DeploymentStore store,
    JarRepository jars)
    implements JobKind {
  private static final String KIND = MetadataCollection.ROLLOUT_JOBS.name();

  @Override
  public MetadataCollection queue() {
    return MetadataCollection.ROLLOUT_JOBS;
  }

  /** Adds a rollout's job unless it exists. Blocks. */
  void add(String id) {
    metadata.call(
        (home, deadline) -> home.jobs().add(id, KIND, Bytes.utf8(id), Duration.ZERO, deadline));
  }

  @Override
  public JobHandler resume(Job job, JobHandler.Attempt attempt) {
    return new RolloutHandler(clock, metadata, servers, store, jars, job.id());
  }

  @Override
  public JobDescription describe(JobReport report) {
    Job job = report.job();
    if (job.state() == Job.State.DONE || store.known().content().rollout(job.id()).isEmpty()) {
      // An outdated copy would make a failed rollout look complete.
      store.read();
    }
    return store
        .known()
        .content()
        .rollout(job.id())
        .map(RolloutJobs::describe)
        .orElseThrow(
            () -> new AdminException("The deployment record no longer has " + job.id() + "."));
  }

  @Override
  public List<JobDescription> history(Instant since) {
    return store.known().content().rollouts().stream()
        .filter(rollout -> !rollout.isActive() && rollout.started().isAfter(since))
        .map(RolloutJobs::describe)
        .toList();
  }

  private static JobDescription describe(Rollout rollout) {
    boolean incomplete =
        rollout.state() == Rollout.State.COMPLETED && rollout.problem().isPresent();
    String outlook =
        incomplete ? " The change only rolls forward, so such servers keep trying." : "";
    JobDescription description =
        new JobDescription(
                KIND,
                "Rollout of " + rollout.change().title(),
                incomplete ? Rollout.State.FAILED : rollout.state())
            .id(rollout.id())
            .startedAt(rollout.started())
            .problem(
                Problem.forOperator(
                    Problem.Code.FAILURE, rollout.problem().map(text -> text + outlook)))
            .actions(rollout.isRevertible() ? List.of(JobAction.CANCEL) : List.of());
    return rollout.isActive()
        ? description
        : description.progress(new Progress(rollout.servers().size(), 0, Duration.ZERO), 0);
  }

  @Override
  public boolean cancel(Job job, JobQueue queue) {
    return store
        .update(
            record ->
                record.reverting(
                    rollout -> rollout.id().equals(job.id()), "An operator has canceled it."))
        .rollout(job.id())
        .filter(rollout -> rollout.state() == Rollout.State.REVERTING)
        .isPresent();
  }
}
