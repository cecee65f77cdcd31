package io.stillpoint.bench.measure;

import java.util.List;

/**
 * Compares the medians of the middle and the last third of a series, to tell whether it levels off.
 * The first third is left for the rise to that level.
 */
public record Trend(double middle, double last) {
  /** Well below the 1.67 of a series that grows steadily from zero. */
  private static final double MAX_GROWTH = 1.15;

  /** Takes at least three values, in the order of time. */
  public static Trend of(List<Double> series) {
    int end = series.size();
    int third = end / 3;
    return new Trend(
        median(series.subList(end - 2 * third, end - third)),
        median(series.subList(end - third, end)));
  }

  private static double median(List<Double> values) {
    List<Double> sorted = values.stream().sorted().toList();
    return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
  }

  /** Returns whether the series grew by at most 15%, or else by no more than its noise. */
  public boolean levelsOff(double noise) {
    return last <= Math.max(middle * MAX_GROWTH, middle + noise);
  }
}
