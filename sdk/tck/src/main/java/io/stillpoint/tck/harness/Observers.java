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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;

/**
 * Threads that repeat a check while the test writes. A write counts as {@link Work} if a complete
 * check overlaps it. Each check counts for at most one write.
 */
public final class Observers implements AutoCloseable {
  private static final String UNIT = "writes that overlapped a checked read";

  /** How the observers are made to pause at arbitrary points inside the backend. */
  public enum Pauses {
    NONE,
    /** Busy threads compete with them for every core. */
    PREEMPTED
  }

  private final Work work;
  private final AtomicInteger writesBegun = new AtomicInteger();
  private final AtomicInteger writesEnded = new AtomicInteger();
  private final AtomicInteger lastCountedWrite = new AtomicInteger();
  private final List<Thread> threads = new ArrayList<>();
  private final AtomicReference<Throwable> failure = new AtomicReference<>();
  private final AtomicInteger checks = new AtomicInteger();
  private volatile boolean closed;

  /**
   * Starts the threads. Each passes its number to the check. A check that could not observe
   * anything throws {@link TransientException}.
   */
  public Observers(Work work, int count, Pauses pauses, IntConsumer check) {
    this.work = work;
    for (int i = 0; i < count; i++) {
      int number = i;
      start(() -> observe(check, number));
    }
    if (pauses == Pauses.PREEMPTED) {
      for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
        start(Thread::onSpinWait);
      }
    }
  }

  private void observe(IntConsumer check, int number) {
    int endedBefore = writesEnded.get();
    check.accept(number);
    int latest = writesBegun.get();
    checks.incrementAndGet();
    if (latest > endedBefore && lastCountedWrite.getAndAccumulate(latest, Math::max) < latest) {
      work.count(UNIT, true);
    }
  }

  /** Makes a write for the observers to overlap. If a check has failed, throws its failure. */
  public void write(Runnable write) {
    if (hasFailed()) {
      close();
    }
    work.count(UNIT, false);
    writesBegun.incrementAndGet();
    write.run();
    writesEnded.incrementAndGet();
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

  /** Returns whether a check has failed, which ends all checks. */
  public boolean hasFailed() {
    return failure.get() != null;
  }

  /** Stops the threads, and throws the first failure of a check. */
  @Override
  public void close() {
    if (closed) {
      return;
    }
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
