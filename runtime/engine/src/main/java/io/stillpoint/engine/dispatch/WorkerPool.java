package io.stillpoint.engine.dispatch;

import io.stillpoint.engine.error.ErrorType;
import io.stillpoint.engine.error.ServiceException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Bounded platform threads. No virtual threads, because a native call of an embedded database pins
 * its carrier. Thread safe.
 */
final class WorkerPool implements Executor, AutoCloseable {
  private static final long IDLE_SECONDS = 60;

  private final ThreadPoolExecutor threads;

  private WorkerPool(ThreadPoolExecutor threads, String name) {
    this.threads = threads;
    AtomicInteger number = new AtomicInteger();
    threads.setThreadFactory(
        task -> {
          Thread thread = new Thread(task, name + "-" + number.incrementAndGet());
          thread.setDaemon(true);
          return thread;
        });
  }

  /**
   * Threads that wait for backends. A call has its instance's place in the bulkhead before it comes
   * here, and what has no thread either is refused at once.
   *
   * @param limit the most threads
   */
  static WorkerPool withoutQueue(String name, int limit) {
    return new WorkerPool(
        new ThreadPoolExecutor(0, limit, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>()),
        name);
  }

  /**
   * Threads that compute. What waits for one is bounded by whoever brings it.
   *
   * @param threads how many
   */
  static WorkerPool withQueue(String name, int threads) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            threads, threads, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
    pool.allowCoreThreadTimeOut(true);
    return new WorkerPool(pool, name);
  }

  /**
   * Runs a task on a thread of the pool.
   *
   * @throws ServiceException SERVICE_UNAVAILABLE if all are taken or the pool is closed
   */
  @Override
  public void execute(Runnable task) {
    try {
      threads.execute(task);
    } catch (RejectedExecutionException e) {
      throw threads.isShutdown()
          ? stopping()
          : new ServiceException(
              ErrorType.SERVICE_UNAVAILABLE,
              "All "
                  + threads.getMaximumPoolSize()
                  + " threads of the server are busy. The request was not applied; send it again.");
    }
  }

  /** The refusal of what comes when the server stops. */
  static ServiceException stopping() {
    return new ServiceException(
        ErrorType.SERVICE_UNAVAILABLE,
        "The server is stopping. The request was not applied; send it again.");
  }

  /** Whether {@link #close} was called. */
  boolean isClosed() {
    return threads.isShutdown();
  }

  /**
   * Takes no more tasks and interrupts those that run. What still waits for a thread is run here:
   * it finds the pool {@linkplain #isClosed closed} and ends at once.
   */
  @Override
  public void close() {
    threads.shutdownNow().forEach(Runnable::run);
    // Felix may keep an ended thread, as SharedClasses says, and with it the pool: without our
    // classes.
    threads.setThreadFactory(Executors.defaultThreadFactory());
  }
}
