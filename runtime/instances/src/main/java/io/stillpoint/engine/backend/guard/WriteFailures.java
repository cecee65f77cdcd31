package io.stillpoint.engine.backend.guard;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Counts the failed writes of one instance. A database that is full or read-only still answers its
 * backend's probe, so only the writes themselves reveal the fault. Thread safe.
 */
public final class WriteFailures {
  private static final int MIN_CONSECUTIVE = 3;

  /** Without further writes, nothing shows whether the fault persists. */
  private static final long MAX_AGE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private volatile long consecutive;
  private long total;
  private long lastNanos;
  private @Nullable String lastReason;

  WriteFailures() {}

  void recordSuccess() {
    // Usually only a read, so that concurrent writers do not contend.
    if (consecutive > 0) {
      synchronized (this) {
        consecutive = 0;
      }
    }
  }

  synchronized void recordFailure(String reason) {
    consecutive++;
    total++;
    lastNanos = System.nanoTime();
    lastReason = reason;
  }

  /** Returns the number of failures since the engine started. */
  public synchronized long total() {
    return total;
  }

  /** Returns a message for the operator if the latest writes have all failed. */
  public synchronized Optional<String> problem() {
    return consecutive >= MIN_CONSECUTIVE && System.nanoTime() - lastNanos < MAX_AGE_NANOS
        ? Optional.of("The last " + consecutive + " writes failed. " + lastReason)
        : Optional.empty();
  }
}
