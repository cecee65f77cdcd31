package io.stillpoint.engine.catalog.timeline;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.catalog.timeline.Timeline.Cause;
import io.stillpoint.protocol.json.JsonFields;
import io.stillpoint.protocol.json.JsonWriter;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What the metadata store registers about an instance.
 *
 * @param addresses where servers have found the database
 * @param heartbeats counts the checks that found the registered timeline. Unlike the stamp, it also
 *     advances while the database is read-only
 * @param acknowledged the timeline up to which an operator has acknowledged the rollbacks
 */
public record InstanceRecord(
    History history, Set<String> addresses, long heartbeats, String acknowledged) {
  public InstanceRecord {
    addresses = Set.copyOf(addresses);
  }

  /** Returns the record of an instance that the metadata store does not know yet. */
  public static InstanceRecord first(History history, String address) {
    return new InstanceRecord(history, Set.of(address), 0, history.current().id());
  }

  /** Returns the record after a check that found, or left, a history in the database. */
  public InstanceRecord seen(History found) {
    return new InstanceRecord(found, addresses, heartbeats + 1, acknowledged);
  }

  /** Adds another address of the same database. */
  public InstanceRecord alsoAt(String address) {
    Set<String> all = new HashSet<>(addresses);
    all.add(address);
    return new InstanceRecord(history, all, heartbeats, acknowledged);
  }

  /** Replaces the addresses, which may still lead to a copy that the database has left behind. */
  public InstanceRecord movedTo(String address) {
    return new InstanceRecord(history, Set.of(address), heartbeats, acknowledged);
  }

  public InstanceRecord acknowledge() {
    return new InstanceRecord(history, addresses, heartbeats, history.current().id());
  }

  /** Returns the latest timeline that began with a rollback that nobody has acknowledged. */
  public Optional<Timeline> unacknowledgedRollback() {
    Optional<Timeline> latest = Optional.empty();
    for (Timeline timeline : history.timelines()) {
      if (timeline.id().equals(acknowledged)) {
        latest = Optional.empty();
      } else if (timeline.cause() == Cause.ROLLBACK) {
        latest = Optional.of(timeline);
      }
    }
    return latest;
  }

  public Bytes encode() {
    JsonWriter out = history.write(new JsonWriter().object().name("history"));
    out.member("heartbeats", heartbeats).member("acknowledged", acknowledged);
    out.name("addresses").array();
    addresses.forEach(address -> out.object().member("address", address).endObject());
    return out.endArray().endObject().toBytes();
  }

  /**
   * Decodes a record.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  public static InstanceRecord decode(Bytes json) {
    JsonFields in = JsonFields.parse(json);
    return new InstanceRecord(
        History.read(in.child("history")),
        in.children("addresses").stream()
            .map(address -> address.text("address"))
            .collect(Collectors.toSet()),
        in.number("heartbeats"),
        in.text("acknowledged"));
  }
}
