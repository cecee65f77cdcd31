package io.stillpoint.engine.item.evaluation;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.protocol.expression.EvaluationTimeoutException;
import io.stillpoint.protocol.expression.Weighted;
import io.stillpoint.support.concurrent.Stages;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs the steps that decode items and evaluate expressions. A short step stays on the network or
 * backend thread, which all accounts share. Any other waits for one of its account's few threads,
 * which limits both the processor time that one account takes and the heap that decoded items fill.
 * Thread-safe.
 *
 * @param threads returns an account's executor, which rejects a task with a 503 error
 */
public record ItemEvaluator(Function<String, Executor> threads) {
  /** Half of all threads. Each can hold 40 MB while it decodes a legal item of tiny values. */
  public static final int THREADS_PER_ACCOUNT =
      (int)
          Math.max(
              2,
              Math.min(
                  2L * Runtime.getRuntime().availableProcessors(),
                  Runtime.getRuntime().maxMemory() / (128 << 20)));

  private static final long MAX_INLINE_BYTES = 64 * 1024;

  /** The limit for bytes times weight: a few operands on the largest inline items. */
  private static final long MAX_INLINE_WORK = 8 * MAX_INLINE_BYTES;

  /** Creates an evaluator whose accounts all share one executor. */
  public static ItemEvaluator on(Executor workers) {
    return new ItemEvaluator(account -> workers);
  }

  /**
   * Runs a step that does not block, and changes nothing in the database before it returns.
   *
   * @param bytes the total length of the items
   * @param weight the {@linkplain Weighted#weight weight} of the expressions for each item
   * @return fails with {@link EvaluationTimeoutException} if the deadline passes while it waits
   */
  public <T> CompletionStage<T> run(
      String account, Deadline deadline, long bytes, long weight, Supplier<T> step) {
    // An expression takes time even if its item is absent.
    long work = Math.max(bytes, Weighted.BYTES_PER_UNIT) * weight;
    if (bytes <= MAX_INLINE_BYTES && work <= MAX_INLINE_WORK) {
      return Stages.supply(step);
    }
    return Stages.offload(
        threads.apply(account),
        () -> {
          EvaluationTimeoutException.check(deadline);
          return step.get();
        });
  }
}
