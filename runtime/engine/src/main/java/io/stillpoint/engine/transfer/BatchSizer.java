package io.stillpoint.engine.transfer;

import io.stillpoint.api.storage.Deadline;
import java.time.Duration;

/**
 * Sizes the batches of a transfer so that they stay well within the timeout of a backend call.
 * Batches start small, grow while they take less than half a second, and shrink otherwise.
 * Thread-safe.
 */
public final class BatchSizer {
  /** The time that one batch should take at most. */
  public static final Duration TARGET = Duration.ofMillis(500);

  private final int min;
  private final int max;
  private volatile int size;

  /** Creates a sizer with inclusive bounds, in entries. */
  public BatchSizer(int min, int max) {
    this.min = min;
    this.max = max;
    size = min;
  }

  /** Returns the number of entries for the next batch. */
  public int size() {
    return size;
  }

  /** Runs a batch of the given number of entries, and adapts the size to its duration. */
  public void run(int entries, Runnable batch) {
    Deadline slow = Deadline.after(TARGET);
    batch.run();
    size = Math.max(min, Math.min(max, slow.hasPassed() ? entries / 2 : entries * 4));
  }
}
