package io.stillpoint.engine.backend;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.protocol.memory.MemoryBudget;
import io.stillpoint.support.concurrent.Stages;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the independent parts of a request at the same time, such as the tables of a batch, so that
 * their round trips overlap. Thread-safe and never blocks.
 *
 * <p>A <em>lane</em> runs one part at a time, and a request's admission covers one lane. All
 * requests share a few spare lanes, or else each request could put a hundred calls ahead of other
 * tables' calls. A request that finds no spare lane does not wait, but runs its parts one after
 * another.
 */
public final class FanOut {
  /** Fewer on a small heap, because each lane can read an item before any budget covers it. */
  static final int SPARE_LANES = Math.min(32, MemoryBudget.MAX_KEYS_PER_READ);

  private final Semaphore spareLanes = new Semaphore(SPARE_LANES);

  /**
   * Starts a task for each part, in order, until one fails.
   *
   * @return the results in order. Completes only once no task is running. Fails with an unknown
   *     outcome if there is one, and otherwise with the failure of the earliest part
   */
  public <T, R extends @Nullable Object> CompletionStage<List<R>> map(
      List<T> parts, Function<T, CompletionStage<R>> task) {
    return map(parts, parts.size(), task);
  }

  /** Like {@link #map(List, Function)}, with at most {@code maxLanes} tasks at a time. */
  public <T, R extends @Nullable Object> CompletionStage<List<R>> map(
      List<T> parts, int maxLanes, Function<T, CompletionStage<R>> task) {
    Run<T, R> run = new Run<>(parts, task);
    CompletionStage<Void> ended = Stages.loop(run::runNext);
    for (int lanes = 1; lanes < maxLanes && run.hasNext() && spareLanes.tryAcquire(); lanes++) {
      CompletionStage<Void> lane =
          Stages.loop(run::runNext).whenComplete((done, failure) -> spareLanes.release());
      ended = ended.runAfterBoth(lane, () -> {});
    }
    return ended.thenApply(done -> run.results());
  }

  /** Hands the parts of one request to its lanes. */
  private static final class Run<T, R extends @Nullable Object> {
    private final List<T> parts;
    private final Function<T, CompletionStage<R>> task;
    private final List<CompletableFuture<R>> started = new ArrayList<>();
    private volatile boolean failed;
    private volatile @Nullable OutcomeUnknownException unknown;

    Run(List<T> parts, Function<T, CompletionStage<R>> task) {
      this.parts = parts;
      this.task = task;
    }

    synchronized boolean hasNext() {
      return !failed && started.size() < parts.size();
    }

    /** Runs the next part, and yields whether there was one. Never fails. */
    CompletionStage<Boolean> runNext() {
      CompletableFuture<R> result = new CompletableFuture<>();
      T part;
      synchronized (this) {
        if (!hasNext()) {
          return Stages.completed(false);
        }
        part = parts.get(started.size());
        started.add(result);
      }
      return Stages.call(() -> task.apply(part))
          .handle((value, failure) -> {
            if (failure == null) {
              result.complete(value);
            } else {
              fail(result, failure);
            }
            return true;
          });
    }

    private void fail(CompletableFuture<R> result, Throwable failure) {
      failed = true;
      if (Stages.unwrap(failure) instanceof OutcomeUnknownException outcome) {
        unknown = outcome;
      }
      result.completeExceptionally(failure);
    }

    synchronized List<R> results() {
      if (unknown != null) {
        throw unknown;
      }
      return started.stream().map(CompletableFuture::join).toList();
    }
  }
}
