package io.stillpoint.sqlite.database;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits slow-write log messages to one per minute, and counts the suppressed ones. A slow disk can
 * produce twenty per second. Used only by the writer thread.
 */
final class SlowWriteLogLimiter {
  private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);

  private final LongSupplier nanoTime;
  private long lastLoggedNanos;
  private boolean hasLogged;
  private int suppressed;

  SlowWriteLogLimiter(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Records a slow write. Returns the line to log, or empty if it is suppressed. */
  Optional<String> record(String message) {
    long now = nanoTime.getAsLong();
    if (hasLogged && now - lastLoggedNanos < MINUTE) {
      suppressed++;
      return Optional.empty();
    }
    String line =
        suppressed == 0 ? message : message + "; " + suppressed + " similar messages suppressed";
    hasLogged = true;
    lastLoggedNanos = now;
    suppressed = 0;
    return Optional.of(line);
  }
}
