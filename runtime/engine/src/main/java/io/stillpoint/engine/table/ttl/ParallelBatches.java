package io.stillpoint.engine.table.ttl;

import io.stillpoint.support.concurrent.Stages;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/**
 * Runs several batches of a sweep at once. All of a server's sweeps share a limit for the batches
 * beyond each sweep's first, which bounds their memory. The jobs' helper threads would not do,
 * because a long transfer can occupy them all. Thread-safe.
 */
final class ParallelBatches {
  /** Several times what a batch of the largest items takes while it is deleted. */
  private static final long HEAP_BYTES_PER_BATCH = 48L << 20;

  private static final int MAX_ADDITIONAL = 32;

  private final Executor workers;
  private final Semaphore additional =
      new Semaphore(
          (int) Math.min(MAX_ADDITIONAL, Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_BATCH));

  ParallelBatches(Executor workers) {
    this.workers = workers;
  }

  /**
   * Runs the first batch, and as many of the following as the limit allows. Waits for them, and
   * returns their results in order.
   */
  <B, R> List<R> runSome(List<B> batches, Function<B, R> work) {
    List<CompletionStage<R>> running = new ArrayList<>();
    for (int i = 1; i < batches.size() && additional.tryAcquire(); i++) {
      B batch = batches.get(i);
      running.add(
          Stages.offload(workers, () -> work.apply(batch))
              .whenComplete((result, failure) -> additional.release()));
    }
    List<R> results = new ArrayList<>();
    results.add(work.apply(batches.get(0)));
    running.forEach(stage -> results.add(Stages.await(stage)));
    return results;
  }
}
