package io.stillpoint.bench.measure;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

class TrendTest {
  @Test
  void rejectsSteadyGrowth() {
    assertFalse(levelsOff(1, 2, 3, 4, 5, 6, 7, 8, 9));
  }

  @Test
  void acceptsEarlyRiseAndSingleSpike() {
    assertTrue(levelsOff(1, 10, 20, 30, 30, 30, 31, 90, 33));
  }

  @Test
  void acceptsNoiseNearZero() {
    assertTrue(levelsOff(0, 0, 1));
  }

  @Test
  void rejectsMissingMeasurements() {
    assertFalse(levelsOff(0, 0, Double.NaN));
  }

  private static boolean levelsOff(double... series) {
    return Trend.of(DoubleStream.of(series).boxed().toList()).levelsOff(1);
  }
}
