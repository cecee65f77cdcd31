package io.stillpoint.simulator.model;

import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** What the pages of one Scan or Query have returned so far. */
public final class PagedRead {
  public final Duration started;

  /** The last page's LastEvaluatedKey, as JSON. */
  public Optional<String> cursor = Optional.empty();

  private final SortedMap<Integer, Long> found = new TreeMap<>();

  public PagedRead(Duration started) {
    this.started = started;
  }

  public void add(int key, long value) {
    Violation.require(
        found.put(key, value) == null, Violation.Rule.ITEMS, "Two pages have the key %d", key);
  }

  public Items items() {
    return new Items(found);
  }
}
