package io.stillpoint.engine.table.lifecycle;

import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.time.EngineClock;
import java.time.Duration;
import java.time.Instant;

/** Interprets the stored time before which a table must not change its status (DROP-10). */
final class DueTimes {
  /** Well above the difference between the clocks of healthy servers. */
  private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(10);

  private DueTimes() {}

  /**
   * Returns how long to wait, or zero. A time that lies further ahead than the instance's delay has
   * met a wrong clock, and counts as reached: the table would be unusable for the whole error.
   */
  static Duration remaining(
      BackendDirectory backends, EngineClock clock, String instance, Instant due) {
    Duration wait = Duration.between(clock.instant(), due);
    Duration longest = backends.controlPlaneDelay(instance).plus(CLOCK_TOLERANCE);
    return wait.isNegative() || wait.compareTo(longest) > 0 ? Duration.ZERO : wait;
  }
}
