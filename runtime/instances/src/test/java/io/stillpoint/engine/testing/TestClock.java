package io.stillpoint.engine.testing;

import io.stillpoint.engine.time.Countdown;
import io.stillpoint.engine.time.EngineClock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;

/** A clock that runs like the real one, but can skip ahead. Tasks that become due then start. */
public final class TestClock extends EngineClock {
  private static final Duration STEP = Duration.ofMillis(50);

  private final List<Timer> timers = new ArrayList<>();
  private volatile Duration skipped = Duration.ZERO;
  private volatile Duration wallClockError = Duration.ZERO;

  /** The task is a {@link FutureTask}, so it runs once although it is scheduled repeatedly. */
  private record Timer(
      ScheduledExecutorService executor, FutureTask<?> task, Countdown due, Future<?> scheduled) {}

  @Override
  public Instant instant() {
    return super.instant().plus(skipped).plus(wallClockError);
  }

  @Override
  public long nanoTime() {
    return super.nanoTime() + skipped.toNanos();
  }

  @Override
  protected synchronized Future<?> schedule(
      ScheduledExecutorService executor, Runnable task, Duration delay) {
    FutureTask<?> once = new FutureTask<>(task, null);
    timers.removeIf(timer -> timer.task().isDone());
    timers.add(new Timer(executor, once, after(delay), super.schedule(executor, once, delay)));
    return once;
  }

  /** Returns the number of tasks that are scheduled or running. */
  public synchronized long pendingTasks() {
    return timers.stream().filter(timer -> !timer.task().isDone()).count();
  }

  /** Returns the sum of all advances. */
  public Duration skipped() {
    return skipped;
  }

  /** Makes the time of day wrong, or corrects it. Timers are not affected. */
  public void setWallClockError(Duration error) {
    wallClockError = error;
  }

  public synchronized void advance(Duration duration) {
    skipped = skipped.plus(duration);
    timers.replaceAll(this::reschedule);
  }

  private Timer reschedule(Timer timer) {
    try {
      timer.scheduled().cancel(false);
      Future<?> next = super.schedule(timer.executor(), timer.task(), timer.due().remaining());
      return new Timer(timer.executor(), timer.task(), timer.due(), next);
    } catch (RejectedExecutionException stopped) {
      return timer;
    }
  }

  /** Advances in small steps until a condition holds. */
  public void advanceUntil(String what, BooleanSupplier condition) {
    advanceUntil(what, STEP, condition);
  }

  /**
   * Advances in the given steps until a condition holds. Use this to wait for a task with a long
   * interval: if it was running during an {@link #advance}, its whole interval still lies ahead.
   */
  public void advanceUntil(String what, Duration step, BooleanSupplier condition) {
    Waits.await(
        what,
        () -> {
          boolean holds = condition.getAsBoolean();
          if (!holds) {
            advance(step);
          }
          return holds;
        });
  }
}
