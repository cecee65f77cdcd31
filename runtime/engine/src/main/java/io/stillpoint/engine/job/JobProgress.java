package io.stillpoint.engine.job;

import static io.stillpoint.engine.codec.FieldType.BINARY;
import static io.stillpoint.engine.codec.FieldType.EPOCH_MILLIS;
import static io.stillpoint.engine.codec.FieldType.LONG;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.engine.admin.Progress;
import io.stillpoint.engine.codec.FieldType;
import io.stillpoint.engine.codec.Layout;
import io.stillpoint.engine.codec.RecordCodec;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * What the runner stores as a job's {@linkplain Job#progress progress}, for the next owner and for
 * each server's {@link JobMonitor}.
 *
 * @param checkpoint the handler's checkpoint
 * @param advances the number of steps that advanced the job or found that it was not its turn
 * @param problem the last failure or obstacle since then; only its operator's text is stored
 * @param work what the handler last reported, and the time that all owners have spent on it
 * @param startedAt when the job was first claimed, or null if no owner has stored that
 */
record JobProgress(
    Bytes checkpoint, long advances, Problem problem, Progress work, @Nullable Instant startedAt) {
  private static final int MAX_PROBLEM_LENGTH = 2_000;

  private static final Layout<Problem> PROBLEM =
      fields ->
          Problem.forOperator(
              fields.required("problemCode", FieldType.enumOf(Problem.Code.class), Problem::code),
              fields
                  .required("problem", BINARY, problem -> Bytes.utf8(problem.operatorText()))
                  .utf8());

  private static final Layout<Progress> WORK =
      fields ->
          new Progress(
              fields.required("done", LONG, Progress::done),
              fields.required("total", LONG, Progress::total),
              Duration.ofMillis(
                  fields.required("millis", LONG, work -> work.elapsed().toMillis())));

  private static final RecordCodec<JobProgress> CODEC =
      RecordCodec.json(
          "job progress",
          fields ->
              new JobProgress(
                  fields.required("checkpoint", BINARY, JobProgress::checkpoint),
                  fields.required("advances", LONG, JobProgress::advances),
                  fields.inline(PROBLEM, JobProgress::problem),
                  fields.inline(WORK, JobProgress::work),
                  fields.optional("started", EPOCH_MILLIS, JobProgress::startedAt)));

  static JobProgress of(Job job) {
    return job.progress().isEmpty()
        ? new JobProgress(Bytes.EMPTY, 0, Problem.NONE, Progress.NONE, null)
        : CODEC.decode(job.progress());
  }

  /** Returns this progress with a start time, unless it has one. */
  JobProgress claimedAt(Instant now) {
    return startedAt != null ? this : new JobProgress(checkpoint, advances, problem, work, now);
  }

  JobProgress advancedTo(Bytes next) {
    return new JobProgress(next, advances + 1, Problem.NONE, work, startedAt);
  }

  /**
   * Returns this progress with the handler's latest count.
   *
   * @param spent the time since the previous count
   */
  JobProgress withWork(JobHandler.Work next, Duration spent) {
    boolean samePhase = next.done() >= work.done();
    Duration elapsed = samePhase ? work.elapsed().plus(spent) : spent;
    return new JobProgress(
        checkpoint, advances, problem, new Progress(next.done(), next.total(), elapsed), startedAt);
  }

  /**
   * Returns this progress with a new problem. Without one, a failure stays until the job advances.
   */
  JobProgress withProblem(Problem next) {
    if (!next.exists() && problem.code() == Problem.Code.FAILURE) {
      return this;
    }
    String text = next.operatorText();
    Problem shortened =
        Problem.forOperator(
            next.code(), text.substring(0, Math.min(text.length(), MAX_PROBLEM_LENGTH)));
    return new JobProgress(checkpoint, advances, shortened, work, startedAt);
  }

  /** Returns the job as its handler sees it, with the checkpoint as its progress. */
  static Job forHandler(Job job) {
    return new Job(
        job.id(),
        job.queue(),
        job.payload(),
        job.state(),
        job.generation(),
        job.owner(),
        of(job).checkpoint(),
        job.cancelled(),
        job.result());
  }

  Bytes encode() {
    return CODEC.encode(this);
  }
}
