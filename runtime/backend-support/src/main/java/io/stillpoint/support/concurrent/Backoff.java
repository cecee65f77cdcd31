package io.stillpoint.support.concurrent;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Computes retry delays that double up to a maximum. Immutable: the caller counts the retries.
 *
 * @param initial the delay before the first retry
 * @param maximum the longest delay
 */
public record Backoff(Duration initial, Duration maximum) {
  /** Returns the delay before a retry, given the number of earlier retries (0 for the first). */
  public Duration delay(int earlierRetries) {
    Duration delay = initial;
    for (int i = 0; i < earlierRetries && delay.compareTo(maximum) < 0; i++) {
      delay = delay.multipliedBy(2);
    }
    return delay.compareTo(maximum) < 0 ? delay : maximum;
  }

  /** Returns between half and all of {@link #delay}, so that competing callers drift apart. */
  public Duration jitteredDelay(int earlierRetries) {
    long nanos = delay(earlierRetries).toNanos();
    return Duration.ofNanos(ThreadLocalRandom.current().nextLong(nanos / 2, nanos + 1));
  }
}
