package io.stillpoint.plugins.lifecycle;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.support.concurrent.Threads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleException;

/**
 * A start or stop of a bundle, on its own thread because the bundle's code may never return. The
 * bundle's state does not reveal that: it is already ACTIVE while its components are constructed.
 * Thread safe.
 */
final class BundleCall {
  @FunctionalInterface
  interface Action {
    void run() throws BundleException;
  }

  private final Deadline deadline;
  private final Thread thread;
  private volatile @Nullable BundleException failure;

  BundleCall(String name, Duration limit, Action action) {
    deadline = Deadline.after(limit);
    thread = Threads.start("stillpoint-" + name, () -> run(action));
  }

  private void run(Action action) {
    try {
      action.run();
    } catch (BundleException e) {
      failure = e;
    } catch (RuntimeException | Error e) {
      failure = new BundleException(e.toString(), e);
    }
  }

  /** Waits for the rest of the time limit, and returns whether the call has ended. */
  boolean await() throws InterruptedException {
    TimeUnit.NANOSECONDS.timedJoin(thread, deadline.remainingNanos());
    return hasEnded();
  }

  /** Interrupts the call, and returns whether that has ended it. */
  boolean interrupt() {
    return ThreadLeakDetector.interruptUntilGone(() -> hasEnded() ? List.of() : List.of(thread));
  }

  boolean hasEnded() {
    return !thread.isAlive();
  }

  boolean isOverdue() {
    return deadline.hasPassed() && !hasEnded();
  }

  /** Throws what the call has thrown, if anything. */
  void rethrow() throws BundleException {
    BundleException thrown = failure;
    if (thrown != null) {
      throw thrown;
    }
  }
}
