package io.stillpoint.system.dynamics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.tck.history.Entry;
import io.stillpoint.tck.history.Outcome;
import java.util.ArrayList;
import java.util.List;

/** Records the intervals during which a bundle was stopped. */
final class Downtime {
  /** An interval in {@link System#nanoTime} units. */
  private record Interval(long from, long to) {
    boolean contains(Entry entry) {
      return from - entry.invoked() <= 0 && to - entry.returned() >= 0;
    }
  }

  private final List<Interval> intervals = new ArrayList<>();

  void add(long from, long to) {
    intervals.add(new Interval(from, to));
  }

  /** Asserts that every operation entirely within an interval received a 503. */
  void assertOnly503s(List<Entry> history) {
    for (Interval interval : intervals) {
      List<Entry> within = history.stream().filter(interval::contains).toList();
      assertTrue(within.size() >= 100, within.size() + " operations while the bundle was stopped");
      assertEquals(
          List.of(),
          within.stream().filter(entry -> !is503(entry.outcome())).limit(5).toList(),
          "[only 503s] operations with another outcome");
    }
  }

  private static boolean is503(Outcome outcome) {
    return outcome instanceof Outcome.NotApplied refusal && refusal.why().startsWith("503");
  }
}
