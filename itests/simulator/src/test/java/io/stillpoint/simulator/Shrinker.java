package io.stillpoint.simulator;

import io.stillpoint.simulator.step.Plan;
import java.util.function.Predicate;

/** Removes steps from a failing plan for as long as it fails in the same way. */
final class Shrinker {
  private static final int MAX_RUNS = 200;

  private Shrinker() {}

  /** Tries to leave out halves of the steps, then quarters, and so on. */
  static Plan shrink(Plan failing, Predicate<Plan> stillFails) {
    Plan smallest = failing;
    int runs = 0;
    for (int count = Integer.highestOneBit(failing.steps().size()); count > 0; count /= 2) {
      // From the end, because a removal changes the timing of all later steps.
      for (int end = smallest.steps().size(); end > 0 && runs < MAX_RUNS; end -= count, runs++) {
        Plan candidate = smallest.without(Math.max(0, end - count), Math.min(count, end));
        if (stillFails.test(candidate)) {
          smallest = candidate;
        }
      }
    }
    return smallest;
  }
}
