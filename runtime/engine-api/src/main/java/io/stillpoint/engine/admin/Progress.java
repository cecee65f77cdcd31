package io.stillpoint.engine.admin;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * Reports the progress of one phase of a long-running operation.
 *
 * @param done the number of entries processed
 * @param total the estimated total number of entries, or 0 if unknown
 * @param elapsed the time since the phase started
 */
public record Progress(long done, long total, Duration elapsed) {
  private static final double NANOS_PER_SECOND = 1e9;

  /** The progress of an operation that is not running. */
  public static final Progress NONE = new Progress(0, 0, Duration.ZERO);

  /** Returns the average number of entries processed per second. */
  public long perSecond() {
    return elapsed.isZero() ? 0 : Math.round(done * NANOS_PER_SECOND / elapsed.toNanos());
  }

  /**
   * Returns the counts alone. The rate of a stalled job would promise an end that is not coming.
   */
  public Progress withoutRate() {
    return new Progress(done, total, Duration.ZERO);
  }

  /** Estimates the remaining time from the average rate; empty if the total or rate is unknown. */
  public OptionalLong secondsLeft() {
    long rate = perSecond();
    return total == 0 || rate == 0
        ? OptionalLong.empty()
        : OptionalLong.of(Math.max(0, (total - done + rate - 1) / rate));
  }
}
