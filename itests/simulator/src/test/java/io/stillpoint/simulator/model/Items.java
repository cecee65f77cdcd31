package io.stillpoint.simulator.model;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/** The contents of a table: a value for some of the keys. No two writes have the same value. */
public record Items(SortedMap<Integer, Long> values) {
  public static final int KEYS = 24;

  /** The value of a key that has no item. */
  public static final long ABSENT = 0;

  public static final Items NONE = new Items(new TreeMap<>());

  public long get(int key) {
    return values.getOrDefault(key, ABSENT);
  }

  public Items with(Map<Integer, Long> changes) {
    SortedMap<Integer, Long> changed = new TreeMap<>(values);
    changed.putAll(changes);
    return new Items(changed).where(value -> value != ABSENT);
  }

  public Items where(LongPredicate condition) {
    SortedMap<Integer, Long> matching = new TreeMap<>(values);
    matching.values().removeIf(value -> !condition.test(value));
    return new Items(matching);
  }

  @Override
  public String toString() {
    return values.toString();
  }
}
