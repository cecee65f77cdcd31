package io.stillpoint.engine.deployment.timeline;

import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.TEXT;
import static io.stillpoint.engine.codec.FieldType.objectOf;
import static io.stillpoint.engine.codec.FieldType.setOf;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.codec.Layout;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.codec.UnreadableRecordException;
import io.stillpoint.engine.deployment.timeline.Timeline.Cause;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the metadata store registers about an instance.
 *
 * @param addresses where servers have found the database
 * @param heartbeats counts the checks that found the registered timeline. Unlike the stamp, it also
 *     advances while the database is read-only
 * @param acknowledged the timeline up to which an operator has acknowledged the rollbacks
 * @param move null unless this is a home that may be a clone
 * @param disowned for a home that was detached, the instances that stay with the original
 */
public record InstanceRecord(
    History history,
    Set<String> addresses,
    long heartbeats,
    String acknowledged,
    @Nullable UnconfirmedMove move,
    Set<String> disowned) {

  public static final Layout<InstanceRecord> LAYOUT =
      fields ->
          new InstanceRecord(
              fields.required("history", objectOf(History.LAYOUT), InstanceRecord::history),
              fields.required("addresses", setOf(TEXT), InstanceRecord::addresses),
              fields.required("heartbeats", LONG, InstanceRecord::heartbeats),
              fields.required("acknowledged", TEXT, InstanceRecord::acknowledged),
              fields.optional("move", objectOf(UnconfirmedMove.LAYOUT), InstanceRecord::move),
              Objects.requireNonNullElse(
                  fields.optional(
                      "disowned",
                      setOf(TEXT),
                      record -> record.disowned.isEmpty() ? null : record.disowned),
                  Set.of()));
  private static final RecordCodec<InstanceRecord> CODEC =
      RecordCodec.json("instance record", LAYOUT);

  public InstanceRecord {
    addresses = Set.copyOf(addresses);
    disowned = Set.copyOf(disowned);
  }

  /** Returns the record of an instance that the metadata store does not know yet. */
  public static InstanceRecord first(History history, String address) {
    return new InstanceRecord(history, Set.of(address), 0, history.current().id(), null, Set.of());
  }

  /** Returns the record after a check that found, or left, a history in the database. */
  public InstanceRecord seen(History found) {
    return new InstanceRecord(found, addresses, heartbeats + 1, acknowledged, move, disowned);
  }

  /** Adds another address of the same database. */
  public InstanceRecord alsoAt(String address) {
    Set<String> all = new HashSet<>(addresses);
    all.add(address);
    return new InstanceRecord(history, all, heartbeats, acknowledged, move, disowned);
  }

  /** Replaces the addresses, which may still lead to a copy that the database has left behind. */
  public InstanceRecord movedTo(String address) {
    return new InstanceRecord(history, Set.of(address), heartbeats, acknowledged, move, disowned);
  }

  /** Like {@link #movedTo}, for a home whose original may still be in use. */
  public InstanceRecord appearedAt(String address, History found) {
    return movedTo(address)
        .withMove(
            move != null ? move : new UnconfirmedMove(addresses, found.stamp().number(), false));
  }

  public InstanceRecord withMove(@Nullable UnconfirmedMove next) {
    return new InstanceRecord(history, addresses, heartbeats, acknowledged, next, disowned);
  }

  public InstanceRecord disowning(Set<String> instances) {
    return new InstanceRecord(history, addresses, heartbeats, acknowledged, move, instances);
  }

  public InstanceRecord acknowledge() {
    return new InstanceRecord(
        history, addresses, heartbeats, history.current().id(), move, disowned);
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
    return CODEC.encode(this);
  }

  /** Throws {@link UnreadableRecordException} if the record is damaged. */
  public static InstanceRecord decode(Bytes json) {
    return CODEC.decode(json);
  }
}
