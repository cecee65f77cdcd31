package io.stillpoint.engine.backend;

import io.github.bucket4j.Bandwidth;
import io.github.bucket4j.Bucket;
import io.stillpoint.engine.time.BucketClock;
import io.stillpoint.engine.time.EngineClock;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one job to a number of items per second; a part of the {@link JobBudget}.
 *
 * <p>The job asks for an {@link #allowance}, reads, and then {@linkplain #spend spends} what it has
 * read. The throttle starts empty and saves up about a second of unused rate. Threads that ask at
 * the same time can overdraw it, and the debt delays the next allowance.
 *
 * <p>No call blocks. Thread-safe.
 */
public final class Throttle {
  /** The work of a second is spread over this many allowances. */
  private static final int PORTIONS_PER_SECOND = 8;

  /** Bucket4j refills at most one token per nanosecond. */
  private static final long MAX_RATE = 1_000_000_000;

  private final EngineClock clock;
  private long rate;

  /** Has a token for each item that may be read; null without a limit. */
  private @Nullable Bucket bucket;

  /** Creates a throttle without a limit. */
  public Throttle(EngineClock clock) {
    this.clock = clock;
  }

  /**
   * Sets the rate. Only a change has an effect, so a job may pass its setting at each step.
   *
   * @param itemsPerSecond 0 for no limit
   * @return this throttle
   */
  public synchronized Throttle limitTo(long itemsPerSecond) {
    long wanted = Math.min(itemsPerSecond, MAX_RATE);
    if (wanted != rate) {
      rate = wanted;
      bucket = rate > 0 ? newBucket() : null;
    }
    return this;
  }

  private Bucket newBucket() {
    // With room for only one token, any time that a job is late for it would be lost.
    long capacity = Math.max(2, rate);
    return Bucket.builder()
        .withCustomTimePrecision(new BucketClock(clock))
        .addLimit(
            Bandwidth.builder()
                .capacity(capacity)
                .refillGreedy(rate, Duration.ofSeconds(1))
                .initialTokens(0)
                .build())
        .build();
  }

  /**
   * Returns how many of the wanted items the job may read now: all of them or a whole portion, or
   * else 0. Handing out each token as it arrives would cause many tiny reads.
   */
  public synchronized int allowance(int wanted) {
    if (bucket == null) {
      return wanted;
    }
    int items = (int) Math.min(wanted, portion());
    return bucket.getAvailableTokens() >= items ? items : 0;
  }

  /** Records items that were read, which may be more than the allowance. */
  public synchronized void spend(long items) {
    if (bucket != null && items > 0) {
      bucket.consumeIgnoringRateLimits(items);
    }
  }

  /**
   * Returns zero if there is an allowance. Otherwise returns the time until half a second's worth
   * has been saved up, which keeps a slow job from taking many short steps.
   */
  public synchronized Duration delay() {
    if (bucket == null || bucket.getAvailableTokens() >= portion()) {
      return Duration.ZERO;
    }
    long items = Math.max(1, rate / 2);
    // Bucket4j rounds the time down, possibly to zero.
    return Duration.ofNanos(bucket.estimateAbilityToConsume(items).getNanosToWaitForRefill() + 1);
  }

  private long portion() {
    return Math.max(1, rate / PORTIONS_PER_SECOND);
  }
}
