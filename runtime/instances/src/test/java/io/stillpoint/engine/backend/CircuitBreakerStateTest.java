package io.stillpoint.engine.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RT-6")
class CircuitBreakerStateTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final CircuitBreakerState breaker = new CircuitBreakerState(null);

  /** Starts near the maximum, because {@link System#nanoTime} may overflow. */
  private long now = Long.MAX_VALUE - SECOND.toNanos();

  private Duration fail() {
    return breaker.recordFailure("threw", now);
  }

  private void advance(Duration time) {
    now += time.toNanos();
  }

  private void failTimes(int times) {
    for (int i = 0; i < times; i++) {
      assertEquals(Duration.ZERO, fail());
    }
  }

  @Test
  void quarantinesAfterFiveFailuresInOneMinute() {
    failTimes(4);
    advance(SECOND);
    assertEquals(CircuitBreakerState.INITIAL_QUARANTINE, fail());
    assertTrue(breaker.isQuarantined());
    assertEquals(Duration.ZERO, fail(), "calls in flight do not extend the quarantine");
    advance(CircuitBreakerState.INITIAL_QUARANTINE.minus(SECOND));
    assertFalse(breaker.releaseIfExpired(now));
    assertEquals(SECOND, breaker.remaining(now));
    advance(SECOND);
    assertTrue(breaker.releaseIfExpired(now));
    assertFalse(breaker.releaseIfExpired(now), "expiry is reported once");
    assertEquals(6, breaker.failures());
  }

  @Test
  void toleratesOccasionalFailures() {
    for (int i = 0; i < 100; i++) {
      failTimes(1);
      advance(CircuitBreakerState.WINDOW.dividedBy(4).plus(SECOND));
    }
    assertFalse(breaker.isQuarantined());
  }

  @Test
  void doublesQuarantineUntilReset() {
    failTimes(4);
    Duration duration = fail();
    for (int i = 0; i < 12; i++) {
      advance(duration);
      assertTrue(breaker.releaseIfExpired(now));
      Duration next = fail();
      Duration twice = duration.multipliedBy(2);
      assertEquals(
          twice.compareTo(CircuitBreakerState.MAX_QUARANTINE) > 0
              ? CircuitBreakerState.MAX_QUARANTINE
              : twice,
          next);
      duration = next;
    }
    assertEquals(CircuitBreakerState.MAX_QUARANTINE, duration);
    advance(duration);
    assertTrue(breaker.releaseIfExpired(now));
    advance(CircuitBreakerState.RESET_AFTER.plus(SECOND));
    failTimes(4);
    assertEquals(CircuitBreakerState.INITIAL_QUARANTINE, fail());
  }
}
