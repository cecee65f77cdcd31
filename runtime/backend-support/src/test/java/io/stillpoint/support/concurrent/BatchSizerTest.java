package io.stillpoint.support.concurrent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.error.TransientException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs a sizer against simulated backends whose calls time out after five seconds. */
@Tag("RT-5")
class BatchSizerTest {
  private static final long TIMEOUT_MILLIS = 5_000;

  private long now;
  private int timeouts;
  private final BatchSizer sizer = new BatchSizer(10_000, () -> now);

  private void runBatches(int batches, long latencyMillis, double millisPerEntry) {
    for (int i = 0; i < batches; i++) {
      long millis = latencyMillis + (long) (sizer.size() * millisPerEntry);
      try {
        sizer.run(
            sizer.size(),
            () -> {
              now += Duration.ofMillis(Math.min(millis, TIMEOUT_MILLIS)).toNanos();
              if (millis > TIMEOUT_MILLIS) {
                throw new TransientException("timed out");
              }
            });
      } catch (TransientException e) {
        timeouts++;
      }
    }
  }

  @Test
  void shrinksToOneEntryAndGrowsAgain() {
    runBatches(100, 0, 3_000);
    assertEquals(1, sizer.size());
    assertEquals(2, timeouts);
    runBatches(10, 1, 0.001);
    assertEquals(10_000, sizer.size());
  }

  @Test
  void doesNotShrinkBecauseOfLatency() {
    runBatches(100, 1_000, 0.001);
    assertEquals(100, sizer.size());
  }

  @Test
  void growsOnlyAsFarAsTheBackendAllows() {
    runBatches(100, 0, 50);
    assertEquals(50, sizer.size());
    assertEquals(0, timeouts);
  }

  @Test
  void learnsNothingFromEmptyBatches() {
    runBatches(2, 0, 3_000);
    for (int i = 0; i < 100; i++) {
      sizer.run(0, () -> {});
    }
    runBatches(10, 1, 0);
    assertEquals(1, sizer.size());
  }

  @Test
  void keepsItsSizeAfterShortBatch() {
    runBatches(10, 1, 0);
    sizer.run(1, () -> {});
    assertEquals(10_000, sizer.size());
  }
}
