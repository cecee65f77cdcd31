package io.stillpoint.backup;

import io.stillpoint.backup.files.SourceCursor.Checkpoint;
import io.stillpoint.engine.admin.JobState;
import io.stillpoint.engine.admin.JobState.Stage;
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.protocol.error.ClientMessages;
import io.stillpoint.protocol.json.JsonFields;
import io.stillpoint.protocol.json.JsonWriter;
import java.time.Instant;

/**
 * The part of a {@link BackupJob} that changes.
 *
 * @param problem why the job waits, retries or has failed, or a completed job's warning
 * @param attempts the number of starts since the last progress or change of state
 * @param verifiedParts the number of the source's parts that have been verified
 * @param fingerprint the fingerprint of the source to which the checkpoint refers; empty before the
 *     first write
 */
public record JobStatus(
    State state,
    Problem problem,
    int attempts,
    Activity activity,
    int verifiedParts,
    Checkpoint checkpoint,
    String fingerprint,
    Instant updated) {
  /** The problem of a job that an operator has canceled. */
  static final Problem CANCELED = Problem.of(Problem.Code.CANCELED, "Canceled by job:cancel.");

  /** Begins the problem of an import that has created its table without the invalid items. */
  static final String SKIPPED_ITEMS =
      "Some of the items failed validation checks and were not imported.";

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
        updated);
  }

  JobStatus withUpdated(Instant now) {
    return new JobStatus(
        state, problem, attempts, activity, verifiedParts, checkpoint, fingerprint, now);
  }

  JobStatus withNextAttempt() {
    return new JobStatus(
        state, problem, attempts + 1, activity, verifiedParts, checkpoint, fingerprint, updated);
  }

  JobStatus withActivity(Activity next) {
    return new JobStatus(
        state, Problem.NONE, attempts, next, verifiedParts, checkpoint, fingerprint, updated);
  }

  JobStatus withVerifiedParts(int parts) {
    return new JobStatus(state, problem, 0, activity, parts, checkpoint, fingerprint, updated);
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
        updated);
  }

  JsonWriter write(JsonWriter out) {
    return out.member("state", state.name())
        .member("problem", problem.operatorText())
        .member("problemCode", problem.code().name())
        .member("clientProblem", problem.clientText())
        .member("attempts", attempts)
        .member("phase", activity.phase().name())
        .member("started", activity.started().toString())
        .member("items", activity.items())
        .member("bytes", activity.bytes())
        .member("total", activity.total())
        .member("verifiedParts", verifiedParts)
        .member("parts", checkpoint.parts())
        .member("offset", checkpoint.offset())
        .member("partItems", checkpoint.items())
        .member("partBytes", checkpoint.bytes())
        .member("errors", checkpoint.errors())
        .member("firstError", checkpoint.firstError())
        .member("fingerprint", fingerprint)
        .member("updated", updated.toString());
  }

  static JobStatus read(JsonFields in) {
    return new JobStatus(
        State.valueOf(in.text("state")),
        in.object().get("problemCode") == null
            ? problemOfEarlierVersion(in.text("problem"))
            : new Problem(
                Problem.Code.valueOf(in.text("problemCode")),
                in.text("clientProblem"),
                in.text("problem")),
        (int) in.number("attempts"),
        new Activity(
            Phase.valueOf(in.text("phase")),
            in.time("started"),
            in.number("items"),
            in.number("bytes"),
            in.number("total")),
        (int) numberOrZero(in, "verifiedParts"),
        new Checkpoint(
            (int) in.number("parts"),
            numberOrZero(in, "offset"),
            in.number("partItems"),
            in.number("partBytes"),
            numberOrZero(in, "errors"),
            numberOrZero(in, "errors") == 0 ? "" : in.text("firstError")),
        in.text("fingerprint"),
        in.time("updated"));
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

  /** Reads a member that the records of earlier versions lack. */
  private static long numberOrZero(JsonFields in, String name) {
    return in.object().get(name) == null ? 0 : in.number(name);
  }
}
