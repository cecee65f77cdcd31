package io.stillpoint.support.concurrent;

import io.stillpoint.api.storage.Deadline;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Blocks the current thread, in real time. An interrupt ends the wait, and the thread stays
 * interrupted.
 */
public final class Wait {
  private Wait() {}

  /** Sleeps, and returns false if the thread is interrupted. */
  public static boolean pause(Duration duration) {
    Deadline end = Deadline.after(duration);
    while (!end.hasPassed() && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(end.remainingNanos());
    }
    return !Thread.currentThread().isInterrupted();
  }

  /**
   * Makes an attempt at once, and repeats it with pauses until it returns true. An exception ends
   * the wait.
   *
   * @return false if the deadline passed first, or the thread was interrupted
   */
  public static boolean until(Deadline deadline, Duration interval, BooleanSupplier attempt) {
    while (!attempt.getAsBoolean()) {
      if (deadline.hasPassed() || !pause(interval)) {
        return false;
      }
    }
    return true;
  }
}
