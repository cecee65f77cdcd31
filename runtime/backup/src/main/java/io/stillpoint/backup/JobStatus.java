package io.stillpoint.backup;

import static io.stillpoint.engine.codec.FieldType.INT;
import static io.stillpoint.engine.codec.FieldType.ISO_TIME;
import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.TEXT;
import static io.stillpoint.engine.codec.FieldType.enumOf;

import io.stillpoint.backup.files.SourceCursor.Checkpoint;
import io.stillpoint.engine.admin.JobState;
import io.stillpoint.engine.admin.JobState.Stage;
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.engine.codec.Fields;
import io.stillpoint.engine.codec.Layout;
import io.stillpoint.protocol.error.ClientMessages;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link BackupJob} that changes.
 *
 * @param problem why the job waits, retries or has failed, or a completed job's warning
 * @param attempts the number of starts since the last progress or change of state
 * @param verifiedParts the number of the source's parts that have been verified
 * @param fingerprint the fingerprint of the source to which the checkpoint refers; empty before the
 *     first write
 * @param logCheckpoint the checkpoint of a backup or export that uses the change log; otherwise
 *     null
 */
public record JobStatus(
    State state,
    Problem problem,
    int attempts,
    Activity activity,
    int verifiedParts,
    Checkpoint checkpoint,
    String fingerprint,
    @Nullable String logCheckpoint,
    Instant updated) {
  /** The problem of a job that an operator has canceled. */
  static final Problem CANCELED = Problem.of(Problem.Code.CANCELED, "Canceled by job:cancel.");

  /** Begins the problem of an import that has created its table without the invalid items. */
  static final String SKIPPED_ITEMS =
      "Some of the items failed validation checks and were not imported.";

  private static final Layout<Checkpoint> CHECKPOINT =
      fields ->
          new Checkpoint(
              fields.required("parts", INT, Checkpoint::parts),
              fields.required("offset", LONG, Checkpoint::offset),
              fields.required("partItems", LONG, Checkpoint::items),
              fields.required("partBytes", LONG, Checkpoint::bytes),
              fields.required("errors", LONG, Checkpoint::errors),
              fields.required("firstError", TEXT, Checkpoint::firstError));

  static final Layout<JobStatus> LAYOUT =
      fields ->
          new JobStatus(
              fields.required("state", enumOf(State.class), JobStatus::state),
              fields.inline(JobStatus::problemLayout, JobStatus::problem),
              fields.required("attempts", INT, JobStatus::attempts),
              fields.inline(Activity.LAYOUT, JobStatus::activity),
              fields.required("verifiedParts", INT, JobStatus::verifiedParts),
              fields.inline(CHECKPOINT, JobStatus::checkpoint),
              fields.required("fingerprint", TEXT, JobStatus::fingerprint),
              fields.optional("logCheckpoint", TEXT, JobStatus::logCheckpoint),
              fields.required("updated", ISO_TIME, JobStatus::updated));

  /** The constant names are stored. */
  public enum State implements JobState {
    RUNNING,
    /** The job has failed or was canceled, and is removing its partial work. */
    STOPPING,
    COMPLETED,
    FAILED,
    CANCELED;

    @Override
    public Stage stage() {
      return switch (this) {
        case RUNNING, STOPPING -> Stage.RUNNING;
        case COMPLETED -> Stage.COMPLETED;
        case FAILED -> Stage.FAILED;
        case CANCELED -> Stage.CANCELED;
      };
    }
  }

  /** What a running job is doing. The constant names are stored. */
  public enum Phase implements JobState {
    QUEUED,
    WAITING,
    VERIFYING,
    COPYING,
    /** A backup has read its table, and combines the items with the changes made meanwhile. */
    MERGING,
    /** A restore or import has loaded everything, and its table may already be ACTIVE. */
    ACTIVATING;

    @Override
    public Stage stage() {
      return this == QUEUED ? Stage.QUEUED : Stage.RUNNING;
    }
  }

  /**
   * Measures the current phase.
   *
   * @param bytes the DynamoDB size of the processed items
   * @param total the estimated number of items, or 0 if unknown
   */
  public record Activity(Phase phase, Instant started, long items, long bytes, long total) {
    private static final Layout<Activity> LAYOUT =
        fields ->
            new Activity(
                fields.required("phase", enumOf(Phase.class), Activity::phase),
                fields.required("started", ISO_TIME, Activity::started),
                fields.required("items", LONG, Activity::items),
                fields.required("bytes", LONG, Activity::bytes),
                fields.required("total", LONG, Activity::total));

    static Activity begin(Phase phase, long total, Instant now) {
      return new Activity(phase, now, 0, 0, total);
    }

    Activity in(Phase next) {
      return new Activity(next, started, items, bytes, total);
    }

    Activity at(long newItems, long newBytes) {
      return new Activity(phase, started, newItems, newBytes, total);
    }
  }

  static JobStatus queued(Instant now) {
    return new JobStatus(
        State.RUNNING,
        Problem.NONE,
        0,
        Activity.begin(Phase.QUEUED, 0, now),
        0,
        Checkpoint.START,
        "",
        null,
        now);
  }

  /** Returns whether the job has left the queue, or has said why it cannot. */
  boolean hasStarted() {
    return activity.phase() != Phase.QUEUED || problem.exists();
  }

  public boolean isFinished() {
    return state.stage().isFinished();
  }

  JobStatus withState(State next, Problem reason) {
    return new JobStatus(
        next,
        reason,
        next == state ? attempts : 0,
        activity,
        verifiedParts,
        checkpoint,
        fingerprint,
        logCheckpoint,
        updated);
  }

  JobStatus withUpdated(Instant now) {
    return new JobStatus(
        state,
        problem,
        attempts,
        activity,
        verifiedParts,
        checkpoint,
        fingerprint,
        logCheckpoint,
        now);
  }

  JobStatus withNextAttempt() {
    return new JobStatus(
        state,
        problem,
        attempts + 1,
        activity,
        verifiedParts,
        checkpoint,
        fingerprint,
        logCheckpoint,
        updated);
  }

  JobStatus withActivity(Activity next) {
    return new JobStatus(
        state,
        Problem.NONE,
        attempts,
        next,
        verifiedParts,
        checkpoint,
        fingerprint,
        logCheckpoint,
        updated);
  }

  JobStatus withVerifiedParts(int parts) {
    return new JobStatus(
        state, problem, 0, activity, parts, checkpoint, fingerprint, logCheckpoint, updated);
  }

  JobStatus withCheckpoint(Checkpoint next, String source) {
    return new JobStatus(
        state,
        problem,
        next.equals(checkpoint) ? attempts : 0,
        activity,
        verifiedParts,
        next,
        source,
        logCheckpoint,
        updated);
  }

  JobStatus withLogCheckpoint(String next) {
    return new JobStatus(
        state,
        problem,
        next.equals(logCheckpoint) ? attempts : 0,
        activity,
        verifiedParts,
        checkpoint,
        fingerprint,
        next,
        updated);
  }

  private static Problem problemLayout(Fields<Problem> fields) {
    String text = fields.required("problem", TEXT, Problem::operatorText);
    Problem.Code code = fields.optional("problemCode", enumOf(Problem.Code.class), Problem::code);
    return code == null
        ? problemOfEarlierVersion(text)
        : new Problem(code, fields.required("clientProblem", TEXT, Problem::clientText), text);
  }

  /** Recovers the parts of a problem that an earlier version has stored as one text. */
  private static Problem problemOfEarlierVersion(String text) {
    if (text.equals(CANCELED.operatorText())) {
      return CANCELED;
    }
    Problem.Code code =
        text.startsWith(SKIPPED_ITEMS) ? Problem.Code.INVALID_ITEMS : Problem.Code.FAILURE;
    int cause = text.indexOf(" Cause: ");
    return cause < 0
        ? Problem.of(code, text)
        : new Problem(code, text.substring(0, cause) + " " + ClientMessages.SEE_LOG, text);
  }
}
