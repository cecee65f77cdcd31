package io.stillpoint.engine.backend;

import io.stillpoint.support.concurrent.Threads;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Gives each instance its own threads, so that a slow database cannot delay background work on
 * another. Thread-safe.
 */
public final class InstanceScheduler implements AutoCloseable {
  private static final int THREADS_PER_INSTANCE = 2;

  private final Map<String, ScheduledExecutorService> executors = new HashMap<>();
  private final String threadPrefix;
  private boolean closed;

  /** Creates a scheduler. Its threads have the given name, and start on demand. */
  public InstanceScheduler(String name) {
    threadPrefix = "stillpoint-" + name + "-";
  }

  /** Schedules a task, which must handle its own failures. Does nothing after {@link #close}. */
  public synchronized void schedule(String instance, Runnable task, Duration delay) {
    if (!closed) {
      Future<?> unused =
          executors
              .computeIfAbsent(
                  instance,
                  name -> Threads.elasticScheduler(threadPrefix + name, THREADS_PER_INSTANCE))
              .schedule(task, delay.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    executors.values().forEach(ScheduledExecutorService::shutdownNow);
  }
}
