package io.stillpoint.support.concurrent;

import io.stillpoint.api.error.StaleRevisionException;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * Sizes the batches of bulk work so that they fit into the timeout of a backend call, however slow
 * the backend is.
 *
 * <p>Batches start small and grow while they are quick. A failure cuts the size to a quarter, down
 * to one entry, and holds it there for some batches. The sizer does not retry: keep it for the next
 * attempt, so that the attempt begins with the size that this one has learned. Thread-safe.
 */
public final class BatchSizer {
  /** The time that a large batch should take. */
  public static final Duration TARGET = Duration.ofMillis(500);

  /** The time that a small batch may take, which is half of the usual timeout. */
  private static final Duration SMALL_TARGET = Duration.ofMillis(2500);

  /**
   * Only a failure shrinks a batch of at most this size. Its time may be mostly latency, which a
   * smaller batch would not save.
   */
  private static final int SMALL_SIZE = 100;

  /** Replaces {@link #TARGET} for batches that have a high fixed cost. */
  private static final Duration LONG_TARGET = Duration.ofSeconds(1);

  private static final int INITIAL_SIZE = 25;
  private static final int FACTOR = 4;

  /** The number of batches for which the size does not grow after a failure. */
  private static final int HELD_BATCHES = 32;

  private final int max;
  private final int smallSize;
  private final Duration target;
  private final LongSupplier nanoTime;
  private int size;
  private int heldBatches;

  /** Creates a sizer whose batches have at most {@code max} entries, which must be positive. */
  public BatchSizer(int max) {
    this(max, System::nanoTime);
  }

  BatchSizer(int max, LongSupplier nanoTime) {
    this(Math.min(max, INITIAL_SIZE), SMALL_SIZE, max, TARGET, nanoTime);
  }

  private BatchSizer(int size, int smallSize, int max, Duration target, LongSupplier nanoTime) {
    this.target = target;
    this.size = size;
    this.smallSize = smallSize;
    this.max = max;
    this.nanoTime = nanoTime;
  }

  /**
   * Creates a sizer for work whose batches have a high fixed cost. It goes below {@code initial}
   * only after a failure, and above it only while batches take less than a second.
   */
  public static BatchSizer startingAt(int initial, int max) {
    return new BatchSizer(initial, initial, max, LONG_TARGET, System::nanoTime);
  }

  /** Returns the number of entries for the next batch, which is at least 1. */
  public synchronized int size() {
    return size;
  }

  /** Returns whether one of the last batches failed, so that the caller should add no load. */
  public synchronized boolean isRecovering() {
    return heldBatches > 0;
  }

  /** Like {@link #call}, for a batch without a result. */
  public void run(int entries, Runnable batch) {
    call(
        entries,
        () -> {
          batch.run();
          return true;
        });
  }

  /**
   * Runs a batch on the calling thread, and adapts the size to its duration or failure. Passes on
   * its result or exception.
   *
   * @param entries the number of entries that the batch writes or asks for
   */
  public <T> T call(int entries, Supplier<T> batch) {
    return call(entries, batch, result -> entries);
  }

  /**
   * Like {@link #call(int, Supplier)}, for a batch that may find less work than it asks for.
   *
   * @param done given the result, returns the number of entries that the batch has processed
   */
  public <T> T call(int entries, Supplier<T> batch, ToIntFunction<? super T> done) {
    long start = nanoTime.getAsLong();
    try {
      T result = batch.get();
      onSuccess(done.applyAsInt(result), Math.max(1, nanoTime.getAsLong() - start));
      return result;
    } catch (StaleRevisionException e) {
      // A changed definition says nothing about the backend's speed.
      throw e;
    } catch (RuntimeException e) {
      onFailure(entries);
      throw e;
    }
  }

  private synchronized void onSuccess(int entries, long nanos) {
    if (entries == 0) {
      // An empty batch does not show that the backend has recovered.
      return;
    }
    long small = Math.min(smallSize, Math.max(entries, entries * SMALL_TARGET.toNanos() / nanos));
    long fitting = Math.max(small, entries * target.toNanos() / nanos);
    if (fitting < entries) {
      size = (int) Math.min(size, fitting);
    } else if (heldBatches == 0) {
      // A batch can be smaller than the size, as at the end of a table. That is no reason to
      // shrink.
      size = (int) Math.max(size, Math.min(max, Math.min(fitting, (long) FACTOR * entries)));
    }
    heldBatches = Math.max(0, heldBatches - 1);
  }

  private synchronized void onFailure(int entries) {
    size = Math.max(1, Math.min(size, entries / FACTOR));
    heldBatches = HELD_BATCHES;
  }
}
