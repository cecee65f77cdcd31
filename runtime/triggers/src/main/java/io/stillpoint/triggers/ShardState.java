package io.stillpoint.triggers;

import static io.stillpoint.engine.codec.FieldType.ISO_TIME;
import static io.stillpoint.engine.codec.FieldType.enumOf;
import static io.stillpoint.engine.codec.FieldType.listOf;
import static io.stillpoint.engine.codec.FieldType.objectOf;

import io.stillpoint.engine.changelog.Bookmark;
import io.stillpoint.engine.codec.Layout;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.triggers.admin.Triggers.LastError;
import io.stillpoint.triggers.admin.Triggers.State;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How far a trigger has come in one shard.
 *
 * @param next the place before which every record was delivered, filtered out or made a dead letter
 * @param waitingSince the time of the record at that place or of the first failure to read it;
 *     otherwise null
 * @param problem why the shard is RETRYING or at a GAP; otherwise empty
 */
record ShardState(
    State state,
    Bookmark next,
    Trail trail,
    @Nullable Instant waitingSince,
    Tally tally,
    Optional<String> problem) {
  private static final Layout<ShardState> LAYOUT =
      fields ->
          new ShardState(
              fields.required("state", enumOf(State.class), ShardState::state),
              fields.inline(Trail.BOOKMARK, ShardState::next),
              fields.inline(Trail.LAYOUT, ShardState::trail),
              fields.optional("waitingSince", ISO_TIME, ShardState::waitingSince),
              fields.inline(Tally.LAYOUT, ShardState::tally),
              fields.optionalText("problem", ShardState::problem));

  static final RecordCodec<List<ShardState>> CHECKPOINT =
      RecordCodec.json(
          "trigger checkpoint",
          fields -> fields.required("shards", listOf(objectOf(LAYOUT)), shards -> shards));

  static ShardState startingAt(Bookmark start, Optional<String> timeline) {
    return new ShardState(
        State.FOLLOWING,
        start,
        new Trail(List.of(), timeline, Optional.empty()),
        null,
        Tally.NONE,
        Optional.empty());
  }

  ShardState movedTo(Bookmark place) {
    return movedTo(place, tally);
  }

  private ShardState movedTo(Bookmark place, Tally counted) {
    return new ShardState(
        State.FOLLOWING, place, trail.afterMove(next, place), null, counted, Optional.empty());
  }

  ShardState afterFiltering(Bookmark end, long records) {
    return movedTo(end, tally.plusFiltered(records));
  }

  ShardState afterDelivery(List<Event.Part> records) {
    long filtered = records.stream().mapToLong(Event.Part::filteredBefore).sum();
    return movedTo(
        records.getLast().end(), tally.plusDelivered(records.size()).plusFiltered(filtered));
  }

  ShardState afterDeadLetter(Event.Part record) {
    return movedTo(record.end(), tally.plusDeadLetter().plusFiltered(record.filteredBefore()));
  }

  ShardState afterError(LastError error) {
    return new ShardState(state, next, trail, waitingSince, tally.with(error), problem);
  }

  ShardState withWaitingSince(Instant time) {
    return new ShardState(state, next, trail, time, tally, problem);
  }

  ShardState with(Trail changed) {
    return new ShardState(state, next, changed, waitingSince, tally, problem);
  }

  ShardState in(State newState, String reason) {
    return new ShardState(newState, next, trail, waitingSince, tally, Optional.of(reason));
  }

  ShardState ended() {
    return new ShardState(State.ENDED, next, trail, waitingSince, tally, Optional.empty());
  }
}
