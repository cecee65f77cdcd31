package io.stillpoint.engine.dispatch;

import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.support.concurrent.Threads;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Tells without blocking whether the metadata store responds. It polls the store once a load
 * balancer has asked. Thread-safe.
 */
final class ReadinessMonitor implements AutoCloseable {
  private static final long POLL_INTERVAL_SECONDS = 1;

  private final NameRegistry registry;
  private final ScheduledThreadPoolExecutor scheduler =
      Threads.scheduler("stillpoint-readiness", 1);
  private final AtomicBoolean polling = new AtomicBoolean();
  private volatile boolean responded = true;

  ReadinessMonitor(NameRegistry registry) {
    this.registry = registry;
  }

  boolean isReady() {
    try {
      if (polling.compareAndSet(false, true)) {
        // The future is not needed: poll() does not throw.
        Future<?> unused =
            scheduler.scheduleWithFixedDelay(
                this::poll, 0, POLL_INTERVAL_SECONDS, TimeUnit.SECONDS);
      }
      // The lease fails as soon as the instance reports an outage. Only a silent hang needs the
      // poll.
      registry.lease().close();
      return responded && !scheduler.isShutdown();
    } catch (ServiceException | RejectedExecutionException e) {
      return false;
    }
  }

  private void poll() {
    try {
      registry.ping();
      responded = true;
    } catch (RuntimeException e) {
      responded = false;
    }
  }

  @Override
  public void close() {
    scheduler.shutdownNow();
  }
}
