package io.stillpoint.engine;

import io.stillpoint.backup.BackupJob;
import io.stillpoint.backup.JobRecords;
import io.stillpoint.backup.JobStatus;
import io.stillpoint.engine.JobProblems.Problem;
import io.stillpoint.engine.admin.AdminErrors;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.JobSummary;
import io.stillpoint.engine.admin.Jobs;
import io.stillpoint.engine.admin.Progress;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.job.JobMonitor;
import io.stillpoint.engine.table.backfill.BackfillJobs;
import io.stillpoint.engine.table.ttl.ExpiryJobs;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Implements {@link Jobs}. */
@Component(service = Jobs.class)
public final class JobAdmin implements Jobs {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final int POLLS_PER_REPORT = 20;

  private final EngineClock clock;
  private final JobRecords jobs;
  private final JobProblems problems;

  @Activate
  public JobAdmin(@Reference NameRegistry registry, @Reference JobMonitor monitor) {
    clock = registry.clock();
    jobs = new JobRecords(registry);
    problems = new JobProblems(registry, monitor);
  }

  @Override
  public List<JobSummary> list() {
    Instant since = clock.instant().minus(Duration.ofDays(1));
    List<Problem> reported = problemsOf(JobRecords.QUEUE);
    return Stream.concat(
            AdminErrors.translate("job:list", jobs::all).stream()
                .filter(job -> !job.status().isFinished() || job.status().updated().isAfter(since))
                .map(job -> summarize(job, reported)),
            problemsOf(BackfillJobs.QUEUE, ExpiryJobs.QUEUE).stream().map(this::summarize))
        .toList();
  }

  private List<Problem> problemsOf(String... queues) {
    return AdminErrors.translate("job:list", () -> problems.list(List.of(queues)));
  }

  @Override
  public JobSummary await(String id, Predicate<JobSummary> keepWaiting) {
    for (long polls = 1; ; polls++) {
      boolean reporting = polls % POLLS_PER_REPORT == 0;
      JobSummary job = summarize(find(id), reporting ? problemsOf(JobRecords.QUEUE) : List.of());
      if (job.finished() || (reporting && !keepWaiting.test(job)) || !Wait.pause(POLL_INTERVAL)) {
        return job;
      }
    }
  }

  @Override
  public void cancel(String id) {
    if (problemsOf(BackfillJobs.QUEUE, ExpiryJobs.QUEUE).stream()
        .anyMatch(problem -> problem.id().equals(id))) {
      throw new AdminException("To end job " + id + ", delete its index or disable TTL.");
    }
    if (find(id).kind() == BackupJob.Kind.DELETE) {
      throw new AdminException("The deletion of a backup cannot be canceled.");
    }
    if (!AdminErrors.translate("job:list", () -> jobs.cancel(id))) {
      throw new AdminException("Job " + id + " is no longer running; see job:list.");
    }
  }

  private BackupJob find(String id) {
    return AdminErrors.translate("job:list", () -> jobs.find(id))
        .orElseThrow(() -> new AdminException("There is no job '" + id + "'; see job:list."));
  }

  private JobSummary summarize(Problem problem) {
    JobMonitor.Report report = problem.report();
    return new JobSummary(
        problem.id(),
        problem.kind(),
        problem.account(),
        problem.table(),
        report.isStalled() ? "STALLED" : "RETRYING",
        false,
        Progress.NONE,
        0,
        clock.instant().minus(report.idle()),
        report.describe(""));
  }

  private static JobSummary summarize(BackupJob job, List<Problem> reported) {
    JobStatus status = job.status();
    JobStatus.Activity activity = status.activity();
    String state =
        status.state() == JobStatus.State.RUNNING ? activity.phase().name() : status.state().name();
    Progress progress =
        new Progress(
            activity.items(),
            status.isFinished() ? 0 : activity.total(),
            Duration.between(activity.started(), status.updated()));
    return new JobSummary(
        job.id(),
        job.kind().label(),
        job.table().account(),
        job.table().name(),
        state,
        status.isFinished(),
        progress,
        activity.bytes(),
        job.requested(),
        reported.stream()
            .filter(problem -> problem.id().equals(job.id()) && !status.isFinished())
            .findAny()
            .map(problem -> problem.report().describe(status.problem()))
            .orElse(status.problem()));
  }
}
