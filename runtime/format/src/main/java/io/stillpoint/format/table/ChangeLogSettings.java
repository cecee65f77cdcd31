package io.stillpoint.format.table;

import io.stillpoint.format.item.AttributeValue;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Lists the users of a table's change log. A table keeps this setting once it has had a user,
 * because the log's entries remain, unless an operator discards the log.
 *
 * @param streams oldest first; only the last one can be enabled
 * @param recoveryId when point-in-time recovery was enabled, in epoch milliseconds, or 0 while it
 *     is disabled
 * @param recoveryDays the recovery period, or 0 while recovery is disabled
 * @param floor the earliest timestamp that a writer may give its batch, in epoch microseconds. The
 *     revision fence enforces it, because raising it changes the table's definition
 * @param pins the backups that need all further records, with new images. Maps the ID of each job
 *     to a token that changes whenever the job begins anew
 */
public record ChangeLogSettings(
    List<StreamDefinition> streams,
    long recoveryId,
    int recoveryDays,
    long floor,
    Map<String, String> pins) {
  public static final TableSetting<ChangeLogSettings> SETTING =
      new TableSetting<>(
          TableAttribute.CHANGE_LOG, ChangeLogSettings::encode, ChangeLogSettings::decode);

  private static final ChangeLogSettings NONE = new ChangeLogSettings(List.of(), 0, 0, 0, Map.of());

  public ChangeLogSettings {
    streams = List.copyOf(streams);
    pins = Map.copyOf(pins);
  }

  /** Returns a table's settings, which are empty if it never had a change log. */
  public static ChangeLogSettings of(TableDefinition table) {
    return table.setting(SETTING).orElse(NONE);
  }

  public Optional<StreamDefinition> latestStream() {
    return streams.isEmpty() ? Optional.empty() : Optional.of(streams.getLast());
  }

  public Optional<StreamDefinition> enabledStream() {
    return latestStream().filter(StreamDefinition::isEnabled);
  }

  /** Returns the streams that are enabled or may still have records, oldest first. */
  public List<StreamDefinition> readableStreams(Instant now) {
    return streams.stream().filter(stream -> stream.isReadable(now)).toList();
  }

  public boolean hasRecovery() {
    return recoveryId != 0;
  }

  /** Returns whether writes must add change records. */
  public boolean isRecording() {
    return needsNewImages() || enabledStream().isPresent();
  }

  /** Returns whether records must have the new image, whatever the stream shows. */
  public boolean needsNewImages() {
    return hasRecovery() || !pins.isEmpty();
  }

  /** Sets a job's pin, or removes it if the token is null. */
  public ChangeLogSettings withPin(String job, @Nullable String token) {
    Map<String, String> next = new HashMap<>(pins);
    if (token == null) {
      next.remove(job);
    } else {
      next.put(job, token);
    }
    return withPins(next);
  }

  public ChangeLogSettings withPins(Map<String, String> newPins) {
    return new ChangeLogSettings(streams, recoveryId, recoveryDays, floor, newPins);
  }

  /** Adds an enabled stream. No stream may be enabled. */
  public ChangeLogSettings withNewStream(
      StreamDefinition.ViewType viewType, int shards, Instant now) {
    List<StreamDefinition> next = new ArrayList<>(streams);
    next.add(new StreamDefinition(nextStreamId(now), viewType, null, shards, TableTags.NONE, null));
    return new ChangeLogSettings(next, recoveryId, recoveryDays, floor, pins);
  }

  public ChangeLogSettings withoutExpiredStreams(Instant now) {
    return new ChangeLogSettings(readableStreams(now), recoveryId, recoveryDays, floor, pins);
  }

  /** Forgets all streams. An enabled one gets a successor that differs only in its ID. */
  public ChangeLogSettings withStreamReplaced(Instant now) {
    return withStreamLike(this, now);
  }

  /**
   * Forgets all streams, and begins one that differs only in its ID from another log's enabled one.
   */
  ChangeLogSettings withStreamLike(ChangeLogSettings model, Instant now) {
    List<StreamDefinition> next =
        model.enabledStream().stream()
            .map(old ->
                new StreamDefinition(
                    nextStreamId(now),
                    old.viewType(),
                    null,
                    old.shards(),
                    old.tags(),
                    old.policy()))
            .toList();
    return new ChangeLogSettings(next, recoveryId, recoveryDays, floor, pins);
  }

  private long nextStreamId(Instant now) {
    return Math.max(now.toEpochMilli(), latestStream().map(StreamDefinition::id).orElse(0L) + 1);
  }

  public ChangeLogSettings withStreamDisabled(Instant now) {
    return enabledStream()
        .map(old ->
            with(
                new StreamDefinition(
                    old.id(), old.viewType(), now, old.shards(), old.tags(), old.policy())))
        .orElse(this);
  }

  /** Replaces the stream that has the same ID. */
  public ChangeLogSettings with(StreamDefinition changed) {
    List<StreamDefinition> next = new ArrayList<>(streams);
    next.replaceAll(stream -> stream.id() == changed.id() ? changed : stream);
    return new ChangeLogSettings(next, recoveryId, recoveryDays, floor, pins);
  }

  /** Enables point-in-time recovery, or changes its period. */
  public ChangeLogSettings withRecovery(int days, Instant now) {
    return new ChangeLogSettings(
        streams, hasRecovery() ? recoveryId : now.toEpochMilli(), days, floor, pins);
  }

  public ChangeLogSettings withoutRecovery() {
    return new ChangeLogSettings(streams, 0, 0, floor, pins);
  }

  public ChangeLogSettings withFloor(long newFloor) {
    return new ChangeLogSettings(streams, recoveryId, recoveryDays, newFloor, pins);
  }

  private Map<String, AttributeValue> encode() {
    Map<String, AttributeValue> tokens = new HashMap<>();
    pins.forEach((job, token) -> tokens.put(job, AttributeValue.s(token)));
    return Map.of(
        "streams",
        new AttributeValue.L(streams.stream().map(StreamDefinition::encode).toList()),
        "recoveryId",
        AttributeValue.n(recoveryId),
        "recoveryDays",
        AttributeValue.n(recoveryDays),
        "floor",
        AttributeValue.n(floor),
        "pins",
        new AttributeValue.M(tokens));
  }

  private static ChangeLogSettings decode(DocumentFields fields) {
    return new ChangeLogSettings(
        fields.list("streams").stream()
            .map(DocumentFields::of)
            .map(StreamDefinition::decode)
            .toList(),
        fields.number("recoveryId"),
        Math.toIntExact(fields.number("recoveryDays")),
        fields.number("floor"),
        decodePins(fields.map("pins")));
  }

  private static Map<String, String> decodePins(DocumentFields pins) {
    return pins.values().keySet().stream().collect(Collectors.toMap(job -> job, pins::text));
  }
}
