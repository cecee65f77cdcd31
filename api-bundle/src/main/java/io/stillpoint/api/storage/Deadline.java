package io.stillpoint.api.storage;

import java.time.Duration;

/**
 * The time by which a call must finish. When it expires, a backend reports a transient failure if
 * the change can no longer be applied, and an unknown outcome otherwise.
 *
 * @param nanoTime a {@link System#nanoTime} value, meaningful only in this process
 */
public record Deadline(long nanoTime) {
  public static Deadline after(Duration duration) {
    return new Deadline(System.nanoTime() + duration.toNanos());
  }

  /** Returns the time remaining, which is zero or negative once the deadline has passed. */
  public long remainingNanos() {
    return nanoTime - System.nanoTime();
  }

  public boolean hasPassed() {
    return remainingNanos() <= 0;
  }
}
