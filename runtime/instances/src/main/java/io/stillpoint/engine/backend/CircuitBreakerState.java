package io.stillpoint.engine.backend;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Counts the failures of one service and decides how long to quarantine it. {@value
 * #FAILURE_THRESHOLD} failures within a minute cause a 10-second quarantine. The first failure
 * after a quarantine doubles the duration, up to an hour. Ten minutes without a failure reset it.
 *
 * <p>Not thread safe. Times are {@link System#nanoTime} values.
 */
final class CircuitBreakerState {
  static final int FAILURE_THRESHOLD = 5;
  static final Duration WINDOW = Duration.ofMinutes(1);
  static final Duration INITIAL_QUARANTINE = Duration.ofSeconds(10);
  static final Duration MAX_QUARANTINE = Duration.ofHours(1);
  static final Duration RESET_AFTER = Duration.ofMinutes(10);

  private final @Nullable Object service;
  private final Deque<Long> recent = new ArrayDeque<>();
  private Duration duration = Duration.ZERO;
  private long until;
  private boolean quarantined;
  private int failures;
  private String cause = "";

  /**
   * Creates a state with no failures.
   *
   * @param service identifies the service; null if it was already removed
   */
  CircuitBreakerState(@Nullable Object service) {
    this.service = service;
  }

  @Nullable Object service() {
    return service;
  }

  /** Records a failure and returns the duration of the quarantine that it starts, or zero. */
  Duration recordFailure(String description, long now) {
    if (!quarantined && !duration.isZero() && now - until > RESET_AFTER.toNanos()) {
      duration = Duration.ZERO;
    }
    failures++;
    cause = description;
    recent.addLast(now);
    while (now - recent.getFirst() > WINDOW.toNanos()) {
      recent.removeFirst();
    }
    if (quarantined || (duration.isZero() && recent.size() < FAILURE_THRESHOLD)) {
      return Duration.ZERO;
    }
    duration = duration.isZero() ? INITIAL_QUARANTINE : duration.multipliedBy(2);
    duration = duration.compareTo(MAX_QUARANTINE) > 0 ? MAX_QUARANTINE : duration;
    quarantined = true;
    until = now + duration.toNanos();
    recent.clear();
    return duration;
  }

  /** Ends the quarantine if it has expired, and returns whether it did. */
  boolean releaseIfExpired(long now) {
    if (quarantined && now - until >= 0) {
      quarantined = false;
      return true;
    }
    return false;
  }

  boolean isQuarantined() {
    return quarantined;
  }

  int failures() {
    return failures;
  }

  /** Returns the description of the latest failure. */
  String cause() {
    return cause;
  }

  /** Returns the remaining quarantine time, or zero. */
  Duration remaining(long now) {
    return quarantined ? Duration.ofNanos(Math.max(0, until - now)) : Duration.ZERO;
  }
}
