package io.stillpoint.bench.measure;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The results of repeating one measurement, in ascending order. */
public record Samples(List<Double> values) {
  /**
   * Validates and sorts the values.
   *
   * @throws IllegalArgumentException if the list is empty or a value is not positive and finite
   */
  public Samples {
    if (values.isEmpty()) {
      throw new IllegalArgumentException("At least one sample is required");
    }
    for (double value : values) {
      if (!(value > 0) || Double.isInfinite(value)) {
        throw new IllegalArgumentException("A sample must be positive and finite: " + value);
      }
    }
    List<Double> sorted = new ArrayList<>(values);
    Collections.sort(sorted);
    values = List.copyOf(sorted);
  }

  /** Returns the middle value, or the mean of the two middle values. */
  public double median() {
    int middle = values.size() / 2;
    return values.size() % 2 == 1
        ? values.get(middle)
        : (values.get(middle - 1) + values.get(middle)) / 2;
  }

  public double min() {
    return values.get(0);
  }

  public double max() {
    return values.getLast();
  }
}
