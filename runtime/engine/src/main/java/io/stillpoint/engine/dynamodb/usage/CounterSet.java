package io.stillpoint.engine.dynamodb.usage;

import io.stillpoint.engine.admin.Usage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Holds the counters of all tables, all accounts or all access keys. Only {@value #MAX_SERIES} get
 * their own metrics, and the others are added up. Idle counters are dropped. Thread-safe.
 */
final class CounterSet {
  static final int MAX_SERIES = 200;

  /** So many of the busiest always get a series. Others keep theirs, to avoid gaps. */
  private static final int BUSIEST = 50;

  /** An hour. */
  private static final int MAX_IDLE_ROTATIONS = 360;

  private static final Name OTHER = new Name("(other)", "(other)");

  private final Map<Name, Counters> counters = new ConcurrentHashMap<>();
  private final Counters overflow = new Counters(null);
  private volatile boolean overflowed;

  /** Identifies counters. The name is empty for an account. */
  record Name(String account, String name) {}

  Counters get(String account, String name) {
    Name key = new Name(account, name);
    // computeIfAbsent may lock even if the key is present.
    Counters known = counters.get(key);
    return known != null ? known : counters.computeIfAbsent(key, absent -> create());
  }

  private Counters create() {
    if (counters.size() < MAX_SERIES) {
      return new Counters(null);
    }
    overflowed = true;
    return new Counters(overflow);
  }

  /** Advances the window of the rates, and assigns the series anew. Use only one thread. */
  void rotate() {
    counters.values().removeIf(each -> each.rotate() >= MAX_IDLE_ROTATIONS);
    List<Counters> ranked = new ArrayList<>(counters.values());
    ranked.sort(Comparator.comparingLong(Counters::recentMicros).reversed());
    // After the busiest come those that already have a series. The sort is stable.
    List<Counters> others = ranked.subList(Math.min(BUSIEST, ranked.size()), ranked.size());
    others.sort(Comparator.comparing(Counters::hasOwnSeries).reversed());
    for (int i = 0; i < ranked.size(); i++) {
      ranked.get(i).setOverflow(i < MAX_SERIES ? null : overflow);
    }
  }

  List<Usage.Traffic> traffic(double seconds) {
    return counters.entrySet().stream()
        .map(
            each -> each.getValue().traffic(each.getKey().account(), each.getKey().name(), seconds))
        .filter(traffic -> traffic.requestsPerSecond() > 0)
        .sorted(Comparator.comparingDouble(Usage.Traffic::busySeconds).reversed())
        .toList();
  }

  /** Returns the counters that appear in the metrics. */
  Map<Name, Counters> series() {
    Map<Name, Counters> series = new HashMap<>(counters);
    series.values().removeIf(each -> !each.hasOwnSeries());
    if (overflowed) {
      series.put(OTHER, overflow);
    }
    return series;
  }
}
