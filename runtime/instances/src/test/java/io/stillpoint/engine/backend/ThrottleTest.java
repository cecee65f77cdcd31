package io.stillpoint.engine.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.time.EngineClock;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("BKP-7")
class ThrottleTest {
  private Duration now = Duration.ZERO;
  private final Throttle throttle =
      new Throttle(
          new EngineClock() {
            @Override
            public long nanoTime() {
              return now.toNanos();
            }
          });

  private long spendAllowances() {
    long read = 0;
    for (int items = throttle.allowance(1_000); items > 0; items = throttle.allowance(1_000)) {
      throttle.spend(items);
      read += items;
    }
    return read;
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 3, 100, 50_000})
  void keepsRate(long rate) {
    long read = 0;
    for (int step = 0; step < 200; step++) {
      now = now.plus(throttle.limitTo(rate).delay());
      read += spendAllowances();
    }
    assertTrue(read >= 200, "each delay must end with an allowance");
    assertEquals(rate * now.toMillis() / 1e3, read, rate / 8.0);
  }

  @Test
  void savesUpOneSecond() {
    throttle.limitTo(80);
    assertEquals(0, spendAllowances());
    now = Duration.ofHours(1);
    assertEquals(80, spendAllowances());
  }

  @Test
  void debtDelaysNextAllowance() {
    throttle.limitTo(80).spend(160);
    assertEquals(2_500, throttle.delay().toMillis());
    assertEquals(1_000, throttle.limitTo(0).allowance(1_000));
    assertEquals(Duration.ZERO, throttle.delay());
  }

  @Test
  void acceptsAnyRate() {
    throttle.limitTo(Long.MAX_VALUE);
    now = Duration.ofMillis(1);
    assertEquals(1_000, throttle.allowance(1_000));
  }
}
