package io.stillpoint.support.concurrent;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Adapts a blocking driver to the asynchronous methods of {@code StorageEngine}, by running its
 * calls on a limited number of threads in arrival order.
 *
 * <p>A call that is still queued at its deadline or on {@link #close} fails as transient and never
 * runs. A running call must observe its own deadline; see {@link CallWatchdog}. Thread-safe, and no
 * method blocks.
 */
public final class BlockingCalls implements AutoCloseable {
  private static final long IDLE_SECONDS = 10;
  private static final String STOPPED = "The backend instance was stopped before the call started.";
  private static final String EXPIRED =
      "The backend instance could not start the call by its deadline.";

  private final BlockingQueue<Runnable> queue = new LinkedBlockingQueue<>();
  private final ExpiryTimer timer = new ExpiryTimer(this::expireQueued);
  private final ThreadPoolExecutor pool;

  /**
   * Creates an adapter whose threads start on demand. The caller must close it.
   *
   * @param threads the maximum number of concurrent calls, usually the number of connections
   */
  public BlockingCalls(String threadName, int threads) {
    pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            queue,
            Threads.numberedFactory(threadName));
    pool.allowCoreThreadTimeOut(true);
  }

  /** Starts a call. The stage completes with the call's result or exception. */
  public <T> CompletionStage<T> submit(Deadline deadline, Supplier<T> call) {
    Task<T> task = new Task<>(deadline, call, new CompletableFuture<>());
    try {
      pool.execute(task);
      timer.arm();
    } catch (RejectedExecutionException e) {
      task.reject(STOPPED);
    }
    return task.result();
  }

  /** Starts a commit, and converts its exceptions to outcomes as {@link CommitOutcome#of} does. */
  public CompletionStage<CommitOutcome> commit(Deadline deadline, Supplier<CommitOutcome> commit) {
    return Stages.recover(
        submit(deadline, commit),
        failure ->
            CommitOutcome.of(() -> {
              throw failure;
            }));
  }

  private boolean expireQueued() {
    for (Runnable queued : queue) {
      Task<?> task = (Task<?>) queued;
      if (task.deadline().hasPassed() && queue.remove(task)) {
        task.reject(EXPIRED);
      }
    }
    return !queue.isEmpty();
  }

  /** Fails queued and later calls. Each thread exits when its running call returns. */
  @Override
  public void close() {
    pool.shutdown();
    // Felix may retain a terminated thread and thus this pool, which must not retain the bundle.
    pool.setThreadFactory(Executors.defaultThreadFactory());
    for (Runnable queued : queue) {
      if (pool.remove(queued)) {
        ((Task<?>) queued).reject(STOPPED);
      }
    }
  }

  private record Task<T>(Deadline deadline, Supplier<T> call, CompletableFuture<T> result)
      implements Runnable {
    @Override
    public void run() {
      if (deadline.hasPassed()) {
        reject(EXPIRED);
        return;
      }
      try {
        result.complete(call.get());
      } catch (RuntimeException | Error e) {
        result.completeExceptionally(e);
      }
    }

    void reject(String reason) {
      result.completeExceptionally(new TransientException(reason));
    }
  }
}
