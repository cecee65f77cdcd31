package io.stillpoint.launcher.framework;

import java.time.Duration;

/** A timeout shared by several startup steps, measured from construction. */
public final class Deadline {
  private final Duration timeout;
  private final long startNanos = System.nanoTime();

  public Deadline(Duration timeout) {
    this.timeout = timeout;
  }

  /** Returns the remaining time; zero or negative once the deadline has passed. */
  long remainingNanos() {
    return timeout.toNanos() - (System.nanoTime() - startNanos);
  }

  /** Returns the total timeout, for error messages. */
  @Override
  public String toString() {
    return timeout.toSeconds() + " s";
  }
}
