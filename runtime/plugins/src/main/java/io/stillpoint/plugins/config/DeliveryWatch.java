package io.stillpoint.plugins.config;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.plugins.ConfigurationEvents;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.SynchronousConfigurationListener;

/**
 * Notices that a component blocks the thread on which Config Admin delivers changes. Config Admin
 * sets no time limit, and would keep accepting changes that never take effect. Thread-safe.
 */
final class DeliveryWatch implements AutoCloseable {
  private static final String BLOCKED =
      "No change of configuration can take effect, because a bundle hangs in an earlier change. For a thread dump, run kill -QUIT. Restart this server.";

  private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

  /** An empty task that waits behind the changes so far. */
  private record Barrier(Future<?> reached, Deadline due) {
    Optional<String> problem() {
      return due.hasPassed() && !reached.isDone() ? Optional.of(BLOCKED) : Optional.empty();
    }
  }

  private final ConfigurationEvents events;
  private final Supplier<Duration> limit;
  private final ServiceRegistration<?> registration;

  /** Whether anything has changed since the last barrier. */
  private final AtomicBoolean changed = new AtomicBoolean(true);

  /** Guarded by this. */
  private Barrier last =
      new Barrier(CompletableFuture.completedFuture(true), Deadline.after(Duration.ZERO));

  DeliveryWatch(ConfigurationEvents events, Supplier<Duration> limit) {
    this.events = events;
    this.limit = limit;
    SynchronousConfigurationListener listener =
        event -> {
          if (!ConfigurationEvents.TASK_PID.equals(event.getFactoryPid())) {
            changed.set(true);
          }
        };
    registration =
        events.context().registerService(SynchronousConfigurationListener.class, listener, null);
  }

  /** Returns a warning if changes that an earlier call has seen are overdue. Does not wait. */
  Optional<String> problem() {
    return barrier().problem();
  }

  /** Waits until the changes so far are delivered or overdue, and warns in the second case. */
  Optional<String> awaitDelivery() {
    // The first barrier may be older than the latest change.
    return await(barrier())
        .or(() -> {
          changed.set(true);
          return await(barrier());
        });
  }

  private static Optional<String> await(Barrier barrier) {
    Wait.until(barrier.due(), POLL_INTERVAL, barrier.reached()::isDone);
    return barrier.problem();
  }

  private synchronized Barrier barrier() {
    if (last.reached().isDone() && changed.getAndSet(false)) {
      last = new Barrier(events.submit(() -> true), Deadline.after(limit.get()));
    }
    return last;
  }

  @Override
  public void close() {
    registration.unregister();
  }
}
