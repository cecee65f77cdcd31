package io.stillpoint.engine.time;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.osgi.service.component.annotations.Component;

/**
 * Tells the time, and decides when background work is due. Tests extend it to skip ahead.
 *
 * <p>A {@code Deadline} does not follow this clock, because it limits real work, such as a call to
 * a database. Neither do job leases, which the metadata store times. Thread-safe.
 */
@Component(service = EngineClock.class)
public class EngineClock implements InstantSource {
  @Override
  public Instant instant() {
    return Instant.now();
  }

  /** Returns a monotonic time, like {@link System#nanoTime}. */
  public long nanoTime() {
    return System.nanoTime();
  }

  /** Starts a countdown. */
  public final Countdown after(Duration duration) {
    return new Countdown(this, nanoTime() + duration.toNanos());
  }

  /** Has the executor run a task once this clock has advanced by the delay. */
  protected Future<?> schedule(ScheduledExecutorService executor, Runnable task, Duration delay) {
    return executor.schedule(task, TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
  }
}
