package io.stillpoint.sqlite.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that batches stay short regardless of the cost per row. */
@Tag("LITE-6")
class AdaptiveBatchSizeTest {
  private static final long ALLOWED = TimeUnit.MILLISECONDS.toNanos(50);

  @Test
  void growsBatchWithinTimeLimit() {
    for (long nanosPerRow : new long[] {100, 1_000, 10_000, 100_000, 400_000}) {
      AdaptiveBatchSize size = new AdaptiveBatchSize();
      long longest = 0;
      for (int i = 0; i < 100; i++) {
        long took = size.rows() * nanosPerRow;
        longest = Math.max(longest, took);
        size.recordDuration(took);
      }
      assertTrue(
          longest < ALLOWED,
          "[LITE-6/piece-time] " + longest + " ns, at " + nanosPerRow + " ns per row");
      long usual = size.rows() * nanosPerRow;
      assertTrue(
          usual > TimeUnit.MILLISECONDS.toNanos(1),
          "a batch must be large enough to justify its sync, at " + nanosPerRow + " ns per row");
    }
  }

  @Test
  void shrinksAfterSlowBatch() {
    for (long millis : new long[] {60, 1_000, 60_000}) {
      AdaptiveBatchSize size = new AdaptiveBatchSize();
      for (int i = 0; i < 20; i++) {
        size.recordDuration(1);
      }
      int before = size.rows();
      size.recordDuration(TimeUnit.MILLISECONDS.toNanos(millis));
      assertEquals(
          Math.max(1, before * 15L / 2 / millis),
          size.rows(),
          "[LITE-6/piece-after-a-slow-one] after " + millis + " ms");
    }
  }
}
