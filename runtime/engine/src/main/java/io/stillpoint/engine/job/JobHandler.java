package io.stillpoint.engine.job;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.engine.admin.JobState.Stage;
import io.stillpoint.engine.admin.Problem;
import java.time.Duration;
import java.util.List;

/**
 * Executes one job in short steps. Steps must be idempotent, because this or another server may
 * repeat any of them. The runner never calls a handler concurrently.
 *
 * <p>A job advances when a step returns a different checkpoint. It must therefore change whenever
 * work gets done, and must not change when a retry only repeats its preparations. The {@link
 * JobMonitor} reports a job that has stopped advancing.
 */
public interface JobHandler {
  /**
   * Performs at most a few seconds of work. After a step that returns {@link Step.More}, the runner
   * confirms that it still owns the job before it calls again. If a step throws, the runner
   * releases the job for a later retry, which uses a new handler, or else stops it; see {@link
   * JobKind#retries}.
   *
   * @throws io.stillpoint.protocol.error.ServiceException if an instance is unavailable
   * @throws io.stillpoint.api.error.StorageException if a backend call fails
   */
  Step step();

  /**
   * Removes the partial work of a job that was canceled or has failed for good. Once the reason is
   * stored, every owner calls this method in place of {@link #step}, even on a handler whose step
   * has thrown. By default, nothing is undone.
   */
  default Step stop(Problem reason) {
    return new Step.Done(Bytes.utf8(Stage.CANCELED.name()));
  }

  /**
   * Deletes what only an unfinished job needs. The runner calls it at least once after it has
   * stored the outcome of {@link Step.Ended}.
   */
  default void onEnded(JobReport.Outcome outcome) {}

  /** Returns what held up the last step although it did not throw, or {@link Problem#NONE}. */
  default Problem problem() {
    return Problem.NONE;
  }

  /**
   * Returns how far the job has come after the last step. The runner stores it with the checkpoint,
   * and derives the rate and the time left. If the count falls, a new phase has begun.
   */
  default Work work() {
    return new Work(0, 0);
  }

  /**
   * Returns the instances whose requests the last step competed with. While one of them is busy,
   * the runner lets the job rest after each {@link Step.More}. Work that must outrun the clients'
   * writes returns none.
   */
  default List<String> yieldsTo() {
    return List.of();
  }

  /**
   * Frees resources held between steps when the job leaves this server. Never called during a step.
   */
  default void close() {}

  /**
   * An amount of work, usually in items.
   *
   * @param total the estimated amount of the whole phase, or 0 if unknown
   * @param bytes the DynamoDB size of what is done, or 0 if it is not measured
   */
  record Work(long done, long total, long bytes) {
    public Work(long done, long total) {
      this(done, total, 0);
    }
  }

  /**
   * The claim under which a handler works. If the job was taken over or canceled, the methods that
   * block end the step with an exception, which the handler must let pass. Call them only on the
   * thread of {@link JobHandler#step}.
   */
  interface Attempt {
    /** Returns the token that fences this attempt's publications. */
    FencingToken token();

    /** Returns the latest checkpoint of any attempt; empty if there is none. */
    Bytes checkpoint();

    /** Returns what was reported with that checkpoint. */
    Work work();

    /** Stores an interim result now, as if the step had returned it. Blocks. */
    void save(Step interim);

    /** Checks with one read that the job is neither taken over nor canceled. Blocks. */
    void confirm();

    /**
     * Stores that this attempt begins work that could end the server. Call it once, after any wait
     * for a turn. Blocks.
     *
     * @return how many attempts in a row have made this call, and then vanished without recording
     *     progress, an error or a release. If the runner of any of them is the current one, it has
     *     survived, and the count starts again
     */
    int beginRiskyWork();
  }

  /** The result of one step. */
  sealed interface Step {
    /**
     * More work remains.
     *
     * @param progress the checkpoint from which any server can resume
     */
    record More(Bytes progress) implements Step {}

    /**
     * Like {@link More}, but another attempt would have to repeat the work, such as reading a
     * snapshot. The step advances the job if no attempt has come so far, and during the first retry
     * after that. A job that keeps starting over therefore stalls, and uses up its attempts.
     *
     * @param progress the checkpoint, whose change is no advance by itself
     * @param distance how much such work this attempt has done, or 0 if it is not measured
     */
    record Repeatable(Bytes progress, long distance) implements Step {}

    /**
     * The job yields to other load on the backend.
     *
     * @param delay the time until the next step
     */
    record Throttled(Duration delay) implements Step {}

    /**
     * The job depends on an external event, such as a deferred drop. The server keeps the job but
     * does not count it toward the concurrency limit.
     *
     * @param progress the checkpoint, which other servers also display
     * @param delay the time until the next step
     */
    record Blocked(Bytes progress, Duration delay) implements Step {}

    /**
     * Like {@link Blocked}, but the job only waits for its turn or for new work, which does not
     * count as a stall.
     *
     * @param delay the time until the next step
     */
    record Queued(Duration delay) implements Step {}

    /**
     * The job is complete.
     *
     * @param result the value stored with the completed job
     */
    record Done(Bytes result) implements Step {}

    /** The job must not go on. The runner stores the reason, and calls {@link JobHandler#stop}. */
    record Stop(Problem reason) implements Step {}

    /**
     * Like {@link Done}, for a job whose outcome no other record shows. The runner keeps the job in
     * its history for the {@linkplain JobKind#retention retention}.
     *
     * @param stage COMPLETED, FAILED or CANCELED
     * @param problem why the job has not completed, a warning, or {@link Problem#NONE}
     */
    record Ended(Stage stage, Problem problem) implements Step {
      /** Ends a job that has removed its partial work. */
      public static Ended stopped(Problem reason) {
        return new Ended(
            reason.code() == Problem.Code.CANCELED ? Stage.CANCELED : Stage.FAILED, reason);
      }
    }
  }
}
