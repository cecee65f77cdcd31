package io.stillpoint.support.concurrent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.LongSummaryStatistics;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackoffTest {
  @ParameterizedTest
  @CsvSource({"0, 250", "1, 500", "4, 4000", "5, 5000", "2147483647, 5000"})
  void doublesUpToMaximum(int earlierRetries, long expectedMillis) {
    Backoff backoff = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(5));
    assertEquals(expectedMillis, backoff.delay(earlierRetries).toMillis());
  }

  @Test
  void spreadsJitterOverUpperHalfOfDelay() {
    Backoff backoff = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(5));
    LongSummaryStatistics millis =
        LongStream.generate(() -> backoff.jitteredDelay(2).toMillis())
            .limit(1_000)
            .summaryStatistics();
    assertTrue(
        500 <= millis.getMin() && millis.getMin() < millis.getMax() && millis.getMax() <= 1_000,
        millis.toString());
  }
}
