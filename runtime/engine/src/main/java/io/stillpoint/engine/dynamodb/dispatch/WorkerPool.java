package io.stillpoint.engine.dynamodb.dispatch;

import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.support.concurrent.LastException;
import io.stillpoint.support.concurrent.Threads;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A bounded thread pool that reports rejection as a 503 error. It uses platform threads because an
 * embedded database's native calls would pin virtual threads. Thread-safe.
 */
public final class WorkerPool implements Executor, AutoCloseable {
  private static final long IDLE_SECONDS = 60;

  private final ThreadPoolExecutor threads;

  private WorkerPool(ThreadPoolExecutor threads, String name) {
    this.threads = threads;
    threads.setThreadFactory(Threads.numberedFactory(name));
  }

  /**
   * Creates a pool for blocking calls. It rejects a task when all {@code limit} threads are busy.
   */
  public static WorkerPool withoutQueue(String name, int limit) {
    return new WorkerPool(
        new ThreadPoolExecutor(0, limit, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>()),
        name);
  }

  /**
   * Creates a pool for CPU-bound tasks. The queue is unbounded, so callers must limit submissions.
   */
  static WorkerPool withQueue(String name, int threads) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            threads, threads, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
    pool.allowCoreThreadTimeOut(true);
    return new WorkerPool(pool, name);
  }

  /**
   * Runs a task on the pool.
   *
   * @throws ServiceException SERVICE_UNAVAILABLE if the pool is saturated or closed
   */
  @Override
  public void execute(Runnable task) {
    try {
      threads.execute(() -> {
        task.run();
        LastException.release();
      });
    } catch (RejectedExecutionException e) {
      throw threads.isShutdown()
          ? shutdownError()
          : new ServiceException(
              ErrorType.SERVICE_UNAVAILABLE,
              "All "
                  + threads.getMaximumPoolSize()
                  + " threads of the server are busy. The request was not applied; send it again.");
    }
  }

  /** Returns the error for a request that arrives during shutdown. */
  static ServiceException shutdownError() {
    return new ServiceException(
        ErrorType.SERVICE_UNAVAILABLE,
        "The server is stopping. The request was not applied; send it again.");
  }

  boolean isClosed() {
    return threads.isShutdown();
  }

  /**
   * Rejects new tasks and interrupts running ones. Queued tasks run on the calling thread, where
   * they must check {@link #isClosed} and fail fast.
   */
  @Override
  public void close() {
    threads.shutdownNow().forEach(Runnable::run);
    // Felix may retain a terminated thread and thus this pool (see ClassPreloader). Drop the pool's
    // reference to this bundle's classes.
    threads.setThreadFactory(Executors.defaultThreadFactory());
  }
}
