package io.stillpoint.engine.job;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.stillpoint.api.coordination.Job;
import io.stillpoint.engine.admin.JobAction;
import io.stillpoint.engine.admin.JobState;
import io.stillpoint.engine.admin.JobState.Stage;
import io.stillpoint.engine.admin.JobSummary;
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.engine.admin.Progress;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Builds what a {@link JobKind} says about one job. Whatever the kind does not set comes from the
 * runner's {@link JobReport}. Not thread-safe.
 */
public final class JobDescription {
  private final String kind;
  private final String title;
  private final JobState state;
  private String account = "";
  private String table = "";
  private @Nullable String id;
  private @Nullable Instant startedAt;
  private @Nullable Progress progress;
  private long bytes;
  private Problem problem = Problem.NONE;
  private List<JobAction> actions = List.of();

  private enum RunnerState implements JobState {
    /** The job has failed or was canceled, and is removing its partial work. */
    STOPPING
  }

  /** Begins a description. {@link JobSummary} explains the values. */
  public JobDescription(String kind, String title, JobState state) {
    this.kind = kind;
    this.title = title;
    this.state = state;
  }

  /** Names the table that the job works on. */
  public JobDescription table(String account, String table) {
    this.account = account;
    this.table = table;
    return this;
  }

  /** Replaces the ID of the queue's entry; see {@link JobKind#queueId}. Required in a history. */
  public JobDescription id(String id) {
    this.id = id;
    return this;
  }

  /** Replaces the time of the first claim. Required in a history. */
  public JobDescription startedAt(Instant startedAt) {
    this.startedAt = startedAt;
    return this;
  }

  /** Replaces the runner's progress, for a kind that keeps its position in a record of its own. */
  public JobDescription progress(Progress progress, long bytes) {
    this.progress = progress;
    this.bytes = bytes;
    return this;
  }

  /** Adds the problem that the job's own record holds. */
  public JobDescription problem(Problem problem) {
    this.problem = problem;
    return this;
  }

  /** Sets the allowed actions. They do not apply once the job is stopping or has finished. */
  public JobDescription actions(List<JobAction> actions) {
    this.actions = actions;
    return this;
  }

  /** Completes the description of a job in a queue. */
  JobSummary summarize(JobReport report) {
    JobState current = stateOf(report);
    boolean finished = current.stage().isFinished();
    boolean stalled = !finished && report.isStalled();
    Progress latest = requireNonNullElse(progress, report.progress());
    Problem known =
        report
            .outcome()
            .map(JobReport.Outcome::problem)
            .or(() -> finished ? Optional.empty() : report.stopReason())
            .orElse(problem);
    return new JobSummary(
        requireNonNullElse(id, report.job().id()),
        kind,
        title,
        account,
        table,
        current,
        stalled,
        stalled ? latest.withoutRate() : shown(latest, current),
        progress == null ? report.bytes() : bytes,
        requireNonNullElse(startedAt, report.startedAt()),
        finished ? known.description() : report.explain(known.description()),
        finished || known.exists() ? known.code() : report.problem().code(),
        finished || !report.isRunning() ? List.of() : actions);
  }

  /** Completes the description of a job that has no entry in a queue. */
  JobSummary summarize() {
    return new JobSummary(
        requireNonNull(id, "id"),
        kind,
        title,
        account,
        table,
        state,
        false,
        shown(requireNonNullElse(progress, Progress.NONE), state),
        bytes,
        requireNonNull(startedAt, "startedAt"),
        problem.description(),
        problem.code(),
        List.of());
  }

  /** Lets the runner say that a job has not begun, is stopping or has ended. */
  private JobState stateOf(JobReport report) {
    Job job = report.job();
    if (report.hasEnded()) {
      return report.outcome().orElseThrow().stage();
    } else if (state.stage().isFinished()) {
      return state;
    } else if (job.state() == Job.State.DONE) {
      return job.cancelled() ? Stage.CANCELED : Stage.COMPLETED;
    } else if (report.stopReason().isPresent()) {
      return RunnerState.STOPPING;
    }
    return job.generation() == 0 && state.stage() == Stage.RUNNING ? Stage.QUEUED : state;
  }

  /** Drops the total of a finished job, which would otherwise show a time left. */
  private static Progress shown(Progress progress, JobState state) {
    return state.stage().isFinished()
        ? new Progress(progress.done(), 0, progress.elapsed())
        : progress;
  }
}
