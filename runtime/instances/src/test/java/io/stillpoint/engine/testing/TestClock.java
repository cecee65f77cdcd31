package io.stillpoint.engine.testing;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.engine.time.EngineClock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A clock that runs like the real one, but can skip ahead. Tasks that become due then start.
 *
 * <p>The clock skips only between tasks. Otherwise a slow machine would see a task take hours, and
 * schedule its next run a whole interval after the skip. So a skip first lets the due tasks finish,
 * and holds back the others. It waits only once, for {@link #HELD_AFTER}, for a task that the test
 * has paused.
 */
public final class TestClock extends EngineClock {
  private static final Duration STEP = Duration.ofMillis(50);

  private static final Duration HELD_AFTER = Duration.ofSeconds(1);

  private final Set<Task> tasks = ConcurrentHashMap.newKeySet();

  /** Whether a skip is waiting. Guarded by this, like the fields of the tasks. */
  private boolean skipping;

  private volatile Duration skipped = Duration.ZERO;
  private volatile Duration wallClockError = Duration.ZERO;

  /** A {@link FutureTask}, so that it runs once although each skip schedules it again. */
  private final class Task extends FutureTask<Void> {
    private final ScheduledExecutorService executor;
    private final Countdown due;
    private Future<?> scheduled;
    private Thread thread;

    /** Whether a skip has seen this task due. Only the first such skip waits for it. */
    private boolean awaited;

    Task(ScheduledExecutorService executor, Runnable work, Duration delay) {
      super(work, null);
      this.executor = executor;
      due = after(delay);
    }

    void schedule() {
      scheduled = TestClock.super.schedule(executor, this, due.remaining());
    }

    @Override
    public void run() {
      synchronized (TestClock.this) {
        waitWhile(() -> skipping && !awaited);
        thread = Thread.currentThread();
      }
      super.run();
    }

    @Override
    protected void done() {
      synchronized (TestClock.this) {
        tasks.remove(this);
        TestClock.this.notifyAll();
      }
    }
  }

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
      ScheduledExecutorService executor, Runnable work, Duration delay) {
    Task task = new Task(executor, work, delay);
    task.schedule();
    tasks.add(task);
    return task;
  }

  /** Returns the number of tasks that are scheduled or running. */
  public long pendingTasks() {
    return tasks.size();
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
    List<Task> due =
        tasks.stream()
            .filter(task -> !task.awaited && (task.thread != null || task.due.hasPassed()))
            .toList();
    due.forEach(task -> task.awaited = true);
    skipping = true;
    waitWhile(() ->
        due.stream()
            .anyMatch(task ->
                !task.isDone()
                    && task.thread != Thread.currentThread()
                    && !task.executor.isShutdown()));
    skipping = false;
    notifyAll();

    skipped = skipped.plus(duration);
    for (Task task : tasks) {
      try {
        if (task.thread == null) {
          task.scheduled.cancel(false);
          task.schedule();
        }
      } catch (RejectedExecutionException stopped) {
        tasks.remove(task);
      }
    }
  }

  /** Releases this clock's lock while a condition holds, but for at most {@link #HELD_AFTER}. */
  private void waitWhile(BooleanSupplier condition) {
    Deadline deadline = Deadline.after(HELD_AFTER);
    try {
      while (condition.getAsBoolean() && deadline.remainingNanos() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, deadline.remainingNanos());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Advances in small steps until a condition holds. */
  public void advanceUntil(String what, BooleanSupplier condition) {
    advanceUntil(what, STEP, condition);
  }

  /**
   * Advances in the given steps until a condition holds. Use this to wait for a task with a long
   * interval.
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
