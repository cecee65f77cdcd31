package io.stillpoint.engine.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When an instance is put aside, for how long, and when it is forgiven. */
@Tag("RT-6")
class CircuitBreakerStateTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final CircuitBreakerState offences = new CircuitBreakerState(null);

  /** As {@link System#nanoTime}, which may be anywhere, and pass the greatest long. */
  private long now = Long.MAX_VALUE - SECOND.toNanos();

  private Duration fail() {
    return offences.recordFailure("threw", now);
  }

  private void pass(Duration time) {
    now += time.toNanos();
  }

  private void failTimes(int times) {
    for (int i = 0; i < times; i++) {
      assertEquals(Duration.ZERO, fail());
    }
  }

  @Test
  void fiveFailuresInAMinutePutItAside() {
    failTimes(4);
    pass(SECOND);
    assertEquals(CircuitBreakerState.INITIAL_QUARANTINE, fail());
    assertTrue(offences.isQuarantined());
    assertEquals(Duration.ZERO, fail(), "calls that were under way");
    pass(CircuitBreakerState.INITIAL_QUARANTINE.minus(SECOND));
    assertFalse(offences.releaseIfExpired(now));
    assertEquals(SECOND, offences.remaining(now));
    pass(SECOND);
    assertTrue(offences.releaseIfExpired(now));
    assertFalse(offences.releaseIfExpired(now), "it is told once");
    assertEquals(6, offences.failures());
  }

  @Test
  void oneNowAndThenDoesNot() {
    for (int i = 0; i < 100; i++) {
      failTimes(1);
      pass(CircuitBreakerState.WINDOW.dividedBy(4).plus(SECOND));
    }
    assertFalse(offences.isQuarantined());
  }

  @Test
  void eachTimeIsTwiceTheLastUntilItIsForgiven() {
    failTimes(4);
    Duration aside = fail();
    for (int i = 0; i < 12; i++) {
      pass(aside);
      assertTrue(offences.releaseIfExpired(now));
      Duration next = fail();
      Duration twice = aside.multipliedBy(2);
      assertEquals(
          twice.compareTo(CircuitBreakerState.MAX_QUARANTINE) > 0
              ? CircuitBreakerState.MAX_QUARANTINE
              : twice,
          next);
      aside = next;
    }
    assertEquals(CircuitBreakerState.MAX_QUARANTINE, aside);
    pass(aside);
    assertTrue(offences.releaseIfExpired(now));
    pass(CircuitBreakerState.RESET_AFTER.plus(SECOND));
    failTimes(4);
    assertEquals(CircuitBreakerState.INITIAL_QUARANTINE, fail());
  }
}
