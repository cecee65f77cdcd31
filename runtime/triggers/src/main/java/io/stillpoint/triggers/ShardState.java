package io.stillpoint.triggers;

import static io.stillpoint.engine.codec.FieldType.INT;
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
    @Nullable Instant waitingSince,
    long delivered,
    long deadLetters,
    Optional<String> problem) {
  static final Layout<Bookmark> BOOKMARK =
      fields ->
          new Bookmark(
              fields.required("position", LONG, Bookmark::position),
              fields.required("nonce", INT, Bookmark::nonce));

  private static final Layout<ShardState> LAYOUT =
      fields ->
          new ShardState(
              fields.required("state", enumOf(State.class), ShardState::state),
              fields.inline(BOOKMARK, ShardState::next),
              fields.optional("waitingSince", ISO_TIME, ShardState::waitingSince),
              fields.required("delivered", LONG, ShardState::delivered),
              fields.required("deadLetters", LONG, ShardState::deadLetters),
              fields.optionalText("problem", ShardState::problem));

  static final RecordCodec<List<ShardState>> CHECKPOINT =
      RecordCodec.json(
          "trigger checkpoint",
          fields -> fields.required("shards", listOf(objectOf(LAYOUT)), shards -> shards));

  static ShardState startingAt(Bookmark start) {
    return new ShardState(State.FOLLOWING, start, null, 0, 0, Optional.empty());
  }

  ShardState movedTo(Bookmark place) {
    return new ShardState(State.FOLLOWING, place, null, delivered, deadLetters, Optional.empty());
  }

  ShardState afterDelivery(Bookmark end, int records) {
    return new ShardState(
        State.FOLLOWING, end, null, delivered + records, deadLetters, Optional.empty());
  }

  ShardState afterDeadLetter(Bookmark end) {
    return new ShardState(State.FOLLOWING, end, null, delivered, deadLetters + 1, Optional.empty());
  }

  ShardState withWaitingSince(Instant time) {
    return new ShardState(state, next, time, delivered, deadLetters, problem);
  }

  ShardState in(State newState, String reason) {
    return new ShardState(
        newState, next, waitingSince, delivered, deadLetters, Optional.of(reason));
  }

  ShardState ended() {
    return new ShardState(
        State.ENDED, next, waitingSince, delivered, deadLetters, Optional.empty());
  }
}
