package io.stillpoint.engine.time;

import io.github.bucket4j.TimeMeter;

/** Makes a token bucket refill by the monotonic time of an {@link EngineClock}. */
public record BucketClock(EngineClock clock) implements TimeMeter {
  @Override
  public long currentTimeNanos() {
    return clock.nanoTime();
  }

  @Override
  public boolean isWallClockBased() {
    return false;
  }
}
