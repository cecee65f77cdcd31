package io.stillpoint.simulator.model;

import io.stillpoint.simulator.model.TableVersions.ItemChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * What a consumer has read from a stream.
 *
 * @param since it must get every change that was sent from this time on
 * @param checkpoints the last sequence number that it has read, by shard
 * @param mayBeCutOff whether a rollback entitles the stream to refuse its checkpoints
 */
public record StreamConsumer(
    String arn,
    Duration since,
    Map<String, String> checkpoints,
    List<ItemChange> received,
    boolean mayBeCutOff) {
  public StreamConsumer(String arn, Duration since) {
    this(arn, since, new HashMap<>(), new ArrayList<>(), false);
  }

  /** Returns a consumer with the same checkpoints, which is owed only the changes from now on. */
  public StreamConsumer afterRollback(Duration now) {
    return new StreamConsumer(arn, now, checkpoints, new ArrayList<>(), true);
  }

  public void receive(ItemChange change) {
    Violation.require(
        !received.contains(change), Violation.Rule.STREAM, "%s came twice from %s", change, arn);
    received.add(change);
  }

  /** Checks a consumer that has reached the end of each shard. */
  public void requireComplete(TableVersions versions) {
    requireComplete(versions, change -> true);
  }

  /** Checks a consumer that is owed only some changes. */
  public void requireComplete(TableVersions versions, Predicate<ItemChange> wanted) {
    List<List<ItemChange>> lines =
        versions.changesSince(since).stream()
            .map(line -> line.stream().filter(wanted).toList())
            .toList();
    Violation.require(
        lines.stream().anyMatch(this::endsWith),
        Violation.Rule.STREAM,
        "%s gave %s, which ends with none of %s",
        arn,
        received,
        lines);
  }

  /** Checks a stream that is no older than the table's first known version. */
  public void requireNothingInvented(TableVersions versions) {
    boolean happened =
        versions.changesSince(Duration.ZERO).stream().anyMatch(line -> line.containsAll(received));
    Violation.require(
        happened, Violation.Rule.STREAM, "%s gave a change that never happened: %s", arn, received);
  }

  /** Returns this consumer after the stream has accepted its checkpoints. */
  public StreamConsumer resumed() {
    return new StreamConsumer(arn, since, checkpoints, received, false);
  }

  private boolean endsWith(List<ItemChange> owed) {
    return IntStream.range(0, Items.KEYS)
        .allMatch(key -> {
          List<ItemChange> expected = ofKey(owed, key);
          List<ItemChange> actual = ofKey(received, key);
          return actual
              .subList(Math.max(0, actual.size() - expected.size()), actual.size())
              .equals(expected);
        });
  }

  private static List<ItemChange> ofKey(List<ItemChange> changes, int key) {
    return changes.stream().filter(change -> change.key() == key).toList();
  }
}
