package io.stillpoint.engine.backend;

import java.time.Duration;

/**
 * Measures an instance's requests period by period, and derives how many may run at once.
 *
 * <p>A distant database needs hundreds of small requests in flight. As many large batches would
 * spend their deadlines in the backend's queues, so the limit grows only while requests are quick.
 *
 * <p>Times are in nanoseconds. Guarded by the {@link Bulkhead}.
 */
final class InstanceLoad {
  private static final int MIN_LIMIT = 64;
  private static final double MAX_GROWTH = 4;

  /** An item that a request reads is charged to a memory budget only once it has arrived. */
  private static final long HEAP_PER_REQUEST = 2 << 20;

  /** Leaves a request most of its five seconds in reserve. */
  private static final long TARGET_LATENCY = Duration.ofMillis(1500).toNanos();

  private final long maxLimit;
  private double sum;
  private double sumOfSquares;
  private double running;
  private int limit = MIN_LIMIT;

  InstanceLoad(long heapBytes) {
    maxLimit = Math.max(MIN_LIMIT, heapBytes / HEAP_PER_REQUEST);
  }

  /** Records a finished request. */
  void record(long duration) {
    sum += duration;
    sumOfSquares += (double) duration * duration;
  }

  void endPeriod(long length) {
    running = sum / length;
    // Weighted by duration, so that many quick requests cannot hide those that run for long.
    double latency = sumOfSquares / Math.max(1, sum);
    long wanted = (long) (running * Math.min(MAX_GROWTH, TARGET_LATENCY / latency));
    limit = (int) Math.max(MIN_LIMIT, Math.min(wanted, maxLimit));
    sum = 0;
    sumOfSquares = 0;
  }

  /** Returns the average number of running requests in the last period. */
  double running() {
    return running;
  }

  int limit() {
    return limit;
  }

  long maxLimit() {
    return maxLimit;
  }
}
