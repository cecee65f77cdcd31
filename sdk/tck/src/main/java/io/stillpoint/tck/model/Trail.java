package io.stillpoint.tck.model;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Remembers the last steps of a test, for its failure message. Not thread-safe. */
final class Trail {
  private static final int STEPS = 12;

  private final Deque<Supplier<String>> steps = new ArrayDeque<>();

  void add(Supplier<String> step) {
    if (steps.size() == STEPS) {
      steps.removeFirst();
    }
    steps.addLast(step);
  }

  @Override
  public String toString() {
    return steps.stream().map(step -> "\n    " + step.get()).collect(Collectors.joining());
  }
}
