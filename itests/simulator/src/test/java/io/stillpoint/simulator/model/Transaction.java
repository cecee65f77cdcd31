package io.stillpoint.simulator.model;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A transaction that tried to put one value in several tables. Values grow with each write, so an
 * item's value tells whether the item is from before the transaction.
 *
 * @param keys the key that it writes in each table
 */
public record Transaction(
    Map<LiveTable, Integer> keys, long value, Duration sent, boolean acknowledged) {
  /** Fails if one of the copies has this transaction, and another lacks it. */
  public void requireNotSplit(Map<LiveTable, Items> copies) {
    List<LiveTable> copied = keys.keySet().stream().filter(copies::containsKey).toList();
    Violation.require(
        copied.stream().noneMatch(table -> isIn(table, copies.get(table)))
            || copied.stream().noneMatch(table -> isMissingFrom(table, copies.get(table))),
        Violation.Rule.COPY,
        "The cut %s splits %s",
        copies,
        this);
  }

  private boolean isIn(LiveTable table, Items copy) {
    long found = copy.get(keys.get(table));
    return found == value || (acknowledged && found > value);
  }

  private boolean isMissingFrom(LiveTable table, Items copy) {
    int key = keys.get(table);
    if (copy.get(key) != Items.ABSENT) {
      return copy.get(key) < value;
    }
    return table.versions.changesSince(sent).stream()
        .flatMap(List::stream)
        .noneMatch(change -> change.key() == key && change.after() == Items.ABSENT);
  }
}
