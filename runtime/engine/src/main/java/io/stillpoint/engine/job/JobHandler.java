package io.stillpoint.engine.job;

import io.stillpoint.api.bytes.Bytes;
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
   * releases the job for a later retry, which uses a new handler.
   *
   * @throws io.stillpoint.protocol.error.ServiceException if an instance is unavailable
   * @throws io.stillpoint.api.error.StorageException if a backend call fails
   */
  Step step();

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
   */
  record Work(long done, long total) {}

  /** The result of one step. */
  sealed interface Step {
    /**
     * More work remains.
     *
     * @param progress the checkpoint from which any server can resume
     */
    record More(Bytes progress) implements Step {}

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
  }
}
