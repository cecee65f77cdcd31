package io.stillpoint.tck.harness;

import static io.stillpoint.tck.harness.ContractAssertions.require;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;

/**
 * Threads that repeat a check while the test writes. Busy threads compete with them for every core,
 * so that the scheduler pauses them at arbitrary points inside the backend.
 */
public final class Observers implements AutoCloseable {
  /** Whether this JDK can still suspend a thread. */
  static final boolean CAN_SUSPEND = Runtime.version().feature() < 20;

  private final List<Thread> threads = new ArrayList<>();
  private final AtomicReference<Throwable> failure = new AtomicReference<>();
  private final AtomicInteger checks = new AtomicInteger();
  private volatile boolean closed;

  /** Starts the threads. Each passes its number to the check, which may fail as transient. */
  public Observers(int count, IntConsumer check) {
    this(count, check, false);
  }

  /**
   * Like {@link #Observers(int, IntConsumer)}.
   *
   * @param suspend whether to suspend the threads at random instead, where the JDK still can. That
   *     finds narrower gaps, but only in calls that run on the caller's thread
   */
  public Observers(int count, IntConsumer check, boolean suspend) {
    for (int i = 0; i < count; i++) {
      int number = i;
      start(
          () -> {
            check.accept(number);
            checks.incrementAndGet();
          });
    }
    if (suspend && CAN_SUSPEND) {
      List.copyOf(threads).forEach(observer -> start(() -> pause(observer)));
    } else {
      for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
        start(Thread::onSpinWait);
      }
    }
  }

  private static void pause(Thread observer) {
    long nanos = ThreadLocalRandom.current().nextLong(15_000_000);
    LockSupport.parkNanos(nanos / 5);
    suspend(observer, nanos);
  }

  /** Takes no lock before resuming the thread, which may hold any. */
  @SuppressWarnings("removal")
  static void suspend(Thread thread, long nanos) {
    thread.suspend();
    LockSupport.parkNanos(nanos);
    thread.resume();
  }

  private void start(Runnable step) {
    threads.add(
        Threads.start(
            "stillpoint-tck-observer",
            () -> {
              while (!closed && failure.get() == null) {
                try {
                  step.run();
                } catch (TransientException e) {
                  // A backend may give up on a read that keeps colliding with writes.
                } catch (RuntimeException | AssertionError e) {
                  failure.compareAndSet(null, e);
                }
              }
            }));
  }

  /** Returns whether a check has failed, after which further writes are pointless. */
  public boolean hasFailed() {
    return failure.get() != null;
  }

  /** Stops the threads, and throws the first failure of a check. */
  @Override
  public void close() {
    Deadline deadline = Deadline.after(Duration.ofSeconds(60));
    Duration interval = Duration.ofMillis(5);
    boolean checked = Wait.until(deadline, interval, () -> checks.get() > 0 || hasFailed());
    closed = true;
    boolean ended =
        Wait.until(deadline, interval, () -> threads.stream().noneMatch(Thread::isAlive));
    if (failure.get() instanceof AssertionError violation) {
      throw violation;
    } else if (hasFailed()) {
      throw Stages.unchecked(failure.get());
    }
    require(
        "DDB-12/reads-end",
        "concurrent reads succeed",
        checked && ended,
        () -> "one failed or hung for 60 s");
  }
}
