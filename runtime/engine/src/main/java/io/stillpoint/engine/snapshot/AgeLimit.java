package io.stillpoint.engine.snapshot;

import java.time.Duration;

/**
 * How long a snapshot may be read. An old snapshot slows the writers of all tables on PostgreSQL,
 * and makes the write-ahead log grow on SQLite, so whoever opens one must choose a limit (SNAP-10).
 *
 * @param age zero for no limit
 */
public record AgeLimit(Duration age) {
  /** For an operator who insists on a snapshot, and for a copy that cannot use the change log. */
  public static final AgeLimit NONE = new AgeLimit(Duration.ZERO);

  /** The items per second that a copy is assumed to read at most. */
  private static final long ASSUMED_RATE = 50_000;

  /**
   * Returns whether a copy is expected to outlast this limit.
   *
   * @param rate the copy's limit in items per second, or 0 for none
   */
  public boolean isTooShortFor(long items, long rate) {
    long expectedRate = rate > 0 ? Math.min(rate, ASSUMED_RATE) : ASSUMED_RATE;
    return isExceededBy(Duration.ofSeconds(items).dividedBy(expectedRate));
  }

  boolean isExceededBy(Duration actual) {
    return !age.isZero() && actual.compareTo(age) > 0;
  }
}
