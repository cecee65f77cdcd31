package io.stillpoint.engine.admin.impl;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.JobSummary;
import io.stillpoint.engine.admin.Jobs;
import io.stillpoint.engine.admin.Progress;
import io.stillpoint.engine.backup.BackupJob;
import io.stillpoint.engine.backup.JobRecords;
import io.stillpoint.engine.backup.JobStatus;
import io.stillpoint.engine.catalog.NameRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Implements {@link Jobs}. */
@Component(service = Jobs.class)
public final class JobAdmin implements Jobs {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final int POLLS_PER_REPORT = 20;

  private final JobRecords jobs;

  @Activate
  public JobAdmin(@Reference NameRegistry registry) {
    jobs = new JobRecords(registry);
  }

  @Override
  public List<JobSummary> list() {
    Instant since = Instant.now().minus(Duration.ofDays(1));
    return AdminErrors.translate("job:list", jobs::all).stream()
        .filter(job -> !job.status().isFinished() || job.status().updated().isAfter(since))
        .map(JobAdmin::summarize)
        .toList();
  }

  @Override
  public JobSummary await(String id, Predicate<JobSummary> keepWaiting) {
    for (long polls = 1; ; polls++) {
      JobSummary job = summarize(find(id));
      if (job.finished()
          || Thread.currentThread().isInterrupted()
          || (polls % POLLS_PER_REPORT == 0 && !keepWaiting.test(job))) {
        return job;
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }

  @Override
  public void cancel(String id) {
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

  private static JobSummary summarize(BackupJob job) {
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
        status.problem());
  }
}
