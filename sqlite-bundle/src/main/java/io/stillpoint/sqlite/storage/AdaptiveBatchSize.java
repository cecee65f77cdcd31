package io.stillpoint.sqlite.storage;

import java.time.Duration;

/**
 * Adapts the number of rows per transaction in a long task, so that each transaction holds the
 * write lock for well under the 50 ms that LITE-6 allows. Not thread-safe.
 */
final class AdaptiveBatchSize {
  private static final long TARGET_NANOS = Duration.ofMillis(15).toNanos();
  private static final int INITIAL_ROWS = 16;
  private static final int MAX_ROWS = 20_000;

  private int rows = INITIAL_ROWS;

  int rows() {
    return rows;
  }

  /** Adjusts the size based on how long the last batch took. */
  void recordDuration(long nanos) {
    rows =
        nanos < TARGET_NANOS / 2
            ? Math.min(MAX_ROWS, rows * 2)
            : (int) Math.max(1, rows * (TARGET_NANOS / 2) / nanos);
  }

  /** Returns to the initial size, because the next rows may be more expensive. */
  void reset() {
    rows = INITIAL_ROWS;
  }
}
