package io.stillpoint.plugins.probation;

import io.stillpoint.engine.admin.CallCounts;
import io.stillpoint.engine.admin.CallStatistics.Availability;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Consecutive observations of one instance, oldest first and about a second apart. */
record CallHistory(List<Sample> samples) {
  static final CallHistory EMPTY = new CallHistory(List.of());

  private static final int MAX_SAMPLES = 300;

  /**
   * What has happened since the sample before.
   *
   * @param others the calls that servers with another version have newly reported. A silent server
   *     adds none.
   */
  record Sample(Availability availability, CallCounts own, CallCounts others) {}

  CallHistory with(Sample next) {
    List<Sample> longer = new ArrayList<>(last(MAX_SAMPLES - 1).samples);
    longer.add(next);
    return new CallHistory(longer);
  }

  CallHistory last(int count) {
    return withoutFirst(Math.max(0, samples.size() - count));
  }

  CallHistory withoutFirst(int count) {
    return new CallHistory(samples.subList(Math.min(count, samples.size()), samples.size()));
  }

  CallHistory withoutLast(int count) {
    return new CallHistory(samples.subList(0, Math.max(0, samples.size() - count)));
  }

  /** Begins at the first match. Empty if there is none. */
  CallHistory fromFirst(Predicate<Sample> match) {
    return new CallHistory(samples.stream().dropWhile(match.negate()).toList());
  }

  /** Ends with the last match. Empty if there is none. */
  CallHistory throughLast(Predicate<Sample> match) {
    return withoutLast(afterLast(match).samples.size());
  }

  /** Begins after the last match. Complete if there is none. */
  CallHistory afterLast(Predicate<Sample> match) {
    int start = samples.size();
    while (start > 0 && !match.test(samples.get(start - 1))) {
      start--;
    }
    return withoutFirst(start);
  }

  long count(Predicate<Sample> match) {
    return samples.stream().filter(match).count();
  }

  boolean includes(Availability availability) {
    return count(sample -> sample.availability() == availability) > 0;
  }

  CallCounts own() {
    return samples.stream().map(Sample::own).reduce(CallCounts.NONE, CallCounts::plus);
  }

  CallCounts others() {
    return samples.stream().map(Sample::others).reduce(CallCounts.NONE, CallCounts::plus);
  }
}
