package io.stillpoint.engine.time;

import java.time.Duration;

/** The time at which something expires or becomes due, as an {@link EngineClock#nanoTime} value. */
public record Countdown(EngineClock clock, long nanoTime) {
  /** Returns the time remaining, which is zero once it has passed. */
  public Duration remaining() {
    return Duration.ofNanos(Math.max(0, nanoTime - clock.nanoTime()));
  }

  public boolean hasPassed() {
    return nanoTime - clock.nanoTime() <= 0;
  }
}
