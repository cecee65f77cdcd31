package io.stillpoint.simulator.model;

import java.util.List;
import java.util.stream.IntStream;

/** What the items of a new or recovered table must be when they are first read. */
public interface ExpectedItems {
  /** For a table that a fault has destroyed. */
  ExpectedItems NONE = items -> {};

  /** Throws a {@link Violation} unless the items are as expected. */
  void check(Items items);

  /** The items are those of one of the versions. */
  static ExpectedItems oneOf(String subject, List<Items> versions) {
    return items ->
        Violation.require(
            versions.contains(items),
            Violation.Rule.COPY,
            "%s has %s, which is none of %s",
            subject,
            items,
            versions);
  }

  /** Each item is as in one of the versions. */
  static ExpectedItems mixOf(String subject, List<Items> versions) {
    return items ->
        IntStream.range(0, Items.KEYS)
            .forEach(key ->
                Violation.require(
                    versions.stream().anyMatch(version -> version.get(key) == items.get(key)),
                    Violation.Rule.COPY,
                    "%s has %s, whose key %d is as in none of %s",
                    subject,
                    items,
                    key,
                    versions));
  }
}
