package io.stillpoint.backup;

import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.coordination.JobQueue;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.JobAction;
import io.stillpoint.engine.admin.Progress;
import io.stillpoint.engine.job.JobDescription;
import io.stillpoint.engine.job.JobHandler;
import io.stillpoint.engine.job.JobKind;
import io.stillpoint.engine.job.JobReport;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;

/** Presents the {@link BackupJob} records, which share one queue, as jobs. Thread-safe. */
final class BackupJobKind implements JobKind {
  private final JobRecords records;
  private final Function<Job, JobHandler> handlers;

  BackupJobKind(JobRecords records, Function<Job, JobHandler> handlers) {
    this.records = records;
    this.handlers = handlers;
  }

  @Override
  public String queue() {
    return JobRecords.QUEUE;
  }

  @Override
  public JobHandler resume(Job job) {
    return handlers.apply(job);
  }

  /**
   * The budget limits each category by itself. A common limit would let backups delay a restore.
   */
  @Override
  public int maxActiveJobs() {
    return Integer.MAX_VALUE;
  }

  @Override
  public JobDescription describe(JobReport report) {
    return describe(
        records
            .current(report.job())
            .orElseThrow(() -> new AdminException("The record of the job has expired.")));
  }

  @Override
  public List<JobDescription> history(Instant since) {
    return records.finishedAfter(since).stream().map(BackupJobKind::describe).toList();
  }

  private static JobDescription describe(BackupJob job) {
    JobStatus status = job.status();
    JobStatus.Activity activity = status.activity();
    boolean running = status.state() == JobStatus.State.RUNNING;
    Duration elapsed = Duration.between(activity.started(), status.updated());
    return new JobDescription(
            job.kind().label(), titleOf(job.kind()), running ? activity.phase() : status.state())
        .id(job.id())
        .table(job.table().account(), job.table().name())
        .startedAt(job.requested())
        .progress(new Progress(activity.items(), activity.total(), elapsed), activity.bytes())
        .problem(status.problem())
        .actions(
            running && job.kind() != BackupJob.Kind.DELETE ? List.of(JobAction.CANCEL) : List.of());
  }

  private static String titleOf(BackupJob.Kind kind) {
    return switch (kind) {
      case BACKUP -> "Backup";
      case EXPORT -> "Export";
      case RESTORE -> "Restore";
      case IMPORT -> "Import";
      case DELETE -> "Backup deletion";
      case VERIFY -> "Verification";
    };
  }

  @Override
  public String queueId(String id) {
    return JobRecords.queueId(id);
  }

  /** Changes the record instead of the queue's entry, because the job must still clean up. */
  @Override
  public boolean cancel(Job job, JobQueue queue) {
    return records.cancel(JobRecords.requestOf(job).id());
  }

  @Override
  public String cancelAdvice(Job job) {
    return JobRecords.requestOf(job).kind() == BackupJob.Kind.DELETE
        ? "The deletion of a backup cannot be canceled."
        : "It is no longer running, and is removing its partial work.";
  }
}
