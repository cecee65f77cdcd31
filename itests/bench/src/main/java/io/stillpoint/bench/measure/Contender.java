package io.stillpoint.bench.measure;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;

/**
 * One participant in a {@link Comparison}.
 *
 * @param warmUp runs once before the first round; its result is discarded
 * @param measure runs once per round
 */
public record Contender(String name, Callable<?> warmUp, Callable<Measurement> measure) {
  /** The result of one run: the value to compare and the text to print. */
  public record Measurement(double value, String text) {
    /** Computes the rate per second since a {@link System#nanoTime} reading. */
    public static Measurement rate(long count, long startNanos) {
      double rate = count * 1e9 / (System.nanoTime() - startNanos);
      return new Measurement(rate, String.format(Locale.ROOT, "%,.0f/s", rate));
    }
  }

  /** A workload that runs for a given time. */
  public interface TimedWorkload {
    Measurement run(Duration time) throws Exception;
  }

  /** Creates a contender that runs the same workload for warm-up and measurement. */
  public static Contender timed(String name, Duration warmUp, Duration run, TimedWorkload load) {
    return new Contender(name, () -> load.run(warmUp), () -> load.run(run));
  }

  /**
   * Creates a contender that measures the rate of a full table scan, after two warm-up scans.
   *
   * @param scan reads the table and returns the item count, which must equal {@code expected}
   */
  public static Contender scan(String name, long expected, Callable<Long> scan) {
    Callable<Measurement> measure =
        () -> {
          long start = System.nanoTime();
          long items = scan.call();
          if (items != expected) {
            throw new IOException(name + " read " + items + " items instead of " + expected);
          }
          return Measurement.rate(items, start);
        };
    return new Contender(name, () -> List.of(measure.call(), measure.call()), measure);
  }
}
