package io.stillpoint.triggers;

import static io.stillpoint.engine.codec.FieldType.ISO_TIME;
import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.enumOf;
import static io.stillpoint.engine.codec.FieldType.listOf;
import static io.stillpoint.engine.codec.FieldType.objectOf;

import io.stillpoint.engine.changelog.Bookmark;
import io.stillpoint.engine.codec.Layout;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.triggers.admin.Triggers.State;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How far a trigger has come in one shard.
 *
 * @param next the place before which every record was delivered or is a dead letter
 * @param waitingSince the time of the record at that place or of the first failure to read it;
 *     otherwise null
 * @param problem why the shard is RETRYING or at a GAP; otherwise empty
 */
record ShardState(
    State state,
    Bookmark next,
    Trail trail,
    @Nullable Instant waitingSince,
    long delivered,
    long deadLetters,
    Optional<String> problem) {
  private static final Layout<ShardState> LAYOUT =
      fields ->
          new ShardState(
              fields.required("state", enumOf(State.class), ShardState::state),
              fields.inline(Trail.BOOKMARK, ShardState::next),
              fields.inline(Trail.LAYOUT, ShardState::trail),
              fields.optional("waitingSince", ISO_TIME, ShardState::waitingSince),
              fields.required("delivered", LONG, ShardState::delivered),
              fields.required("deadLetters", LONG, ShardState::deadLetters),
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
        0,
        0,
        Optional.empty());
  }

  ShardState movedTo(Bookmark place) {
    return new ShardState(
        State.FOLLOWING,
        place,
        trail.afterMove(next, place),
        null,
        delivered,
        deadLetters,
        Optional.empty());
  }

  ShardState afterDelivery(Bookmark end, int records) {
    return new ShardState(
        State.FOLLOWING,
        end,
        trail.afterMove(next, end),
        null,
        delivered + records,
        deadLetters,
        Optional.empty());
  }

  ShardState afterDeadLetter(Bookmark end) {
    return new ShardState(
        State.FOLLOWING,
        end,
        trail.afterMove(next, end),
        null,
        delivered,
        deadLetters + 1,
        Optional.empty());
  }

  ShardState withWaitingSince(Instant time) {
    return new ShardState(state, next, trail, time, delivered, deadLetters, problem);
  }

  ShardState with(Trail changed) {
    return new ShardState(state, next, changed, waitingSince, delivered, deadLetters, problem);
  }

  ShardState in(State newState, String reason) {
    return new ShardState(
        newState, next, trail, waitingSince, delivered, deadLetters, Optional.of(reason));
  }

  ShardState ended() {
    return new ShardState(
        State.ENDED, next, trail, waitingSince, delivered, deadLetters, Optional.empty());
  }
}
