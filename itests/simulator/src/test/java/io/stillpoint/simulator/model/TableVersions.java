package io.stillpoint.simulator.model;

import io.stillpoint.simulator.model.Violation.Rule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The versions that a table may have gone through. Clients write one at a time, so there is one
 * line of versions, until a write has an unknown outcome. That forks the line, and each read
 * discards the lines that contradict it. Times are true times since the run began.
 */
public final class TableVersions {
  /** The last version of each line. */
  private List<Version> heads;

  /** A version became current at some time from {@code sent} to {@code answered}. */
  private record Version(Version previous, Items items, Duration sent, Duration answered) {}

  /** A write that applies its changes if its condition holds. */
  public record Write(
      Predicate<Items> condition, Map<Integer, Long> changes, Duration sent, Duration answered) {}

  /** One change of an item, as a stream reports it. */
  public record ItemChange(int key, long before, long after) {}

  public TableVersions(Items first, Duration now) {
    heads = List.of(new Version(null, first, now, now));
  }

  /** Returns what the table may contain now. */
  public List<Items> current() {
    return heads.stream().map(Version::items).toList();
  }

  /** Keeps the lines that agree with an observation, and fails if none does. */
  public void observe(Predicate<Items> agrees, Rule rule, String observation) {
    List<Version> kept = heads.stream().filter(head -> agrees.test(head.items())).toList();
    Violation.require(
        !kept.isEmpty(), rule, "%s, but the table is one of %s", observation, current());
    heads = kept;
  }

  public void applied(Write write) {
    observe(write.condition(), Rule.ITEMS, "The condition held");
    heads = successors(write).toList();
  }

  public void maybeApplied(Write write) {
    heads = Stream.concat(heads.stream(), successors(write)).toList();
  }

  private Stream<Version> successors(Write write) {
    return heads.stream()
        .filter(head -> write.condition().test(head.items()))
        .map(head ->
            new Version(head, head.items().with(write.changes()), write.sent(), write.answered()));
  }

  /** Returns what the table may have contained at some instant of a period. */
  public List<Items> between(Duration from, Duration to) {
    Set<Items> found = new LinkedHashSet<>();
    for (Version head : heads) {
      for (Version version = head; version != null; version = version.previous()) {
        if (version.sent().compareTo(to) <= 0) {
          found.add(version.items());
        }
        if (version.answered().compareTo(from) < 0) {
          break;
        }
      }
    }
    return List.copyOf(found);
  }

  /** Returns, for each line, the changes that were sent since a time, oldest first. */
  public List<List<ItemChange>> changesSince(Duration from) {
    return heads.stream().map(head -> changesSince(from, head)).toList();
  }

  private static List<ItemChange> changesSince(Duration from, Version last) {
    if (last.previous() == null || last.sent().compareTo(from) < 0) {
      return new ArrayList<>();
    }
    List<ItemChange> changes = changesSince(from, last.previous());
    IntStream.range(0, Items.KEYS)
        .mapToObj(
            key -> new ItemChange(key, last.previous().items().get(key), last.items().get(key)))
        .filter(change -> change.before() != change.after())
        .forEach(changes::add);
    return changes;
  }
}
