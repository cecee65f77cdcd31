package io.stillpoint.triggers;

import static io.stillpoint.engine.codec.FieldType.INT;
import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.listOf;
import static io.stillpoint.engine.codec.FieldType.objectOf;

import io.stillpoint.engine.changelog.Bookmark;
import io.stillpoint.engine.codec.Layout;
import io.stillpoint.engine.deployment.KnownTimelines;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Where a shard has been, so that it can notice a rollback of its table and go back far enough.
 *
 * @param places earlier places, oldest first. They lie further apart with age, so that a short
 *     rollback repeats few records
 * @param timeline that of the table's instance at the last read; empty for an instance in memory
 * @param rollback identifies the last rollback that the shard has noticed
 */
record Trail(List<Bookmark> places, Optional<String> timeline, Optional<String> rollback) {
  static final Layout<Bookmark> BOOKMARK =
      fields ->
          new Bookmark(
              fields.required("position", LONG, Bookmark::position),
              fields.required("nonce", INT, Bookmark::nonce));

  static final Layout<Trail> LAYOUT =
      fields ->
          new Trail(
              fields.required("earlier", listOf(objectOf(BOOKMARK)), Trail::places),
              fields.optionalText("timeline", Trail::timeline),
              fields.optionalText("rollback", Trail::rollback));

  private static final int MAX_PLACES = 16;

  /** The longest stretch between two places, as a multiple of its distance from the present. */
  private static final int SPACING = 4;

  /** Returns the trail after a move in either direction. */
  Trail afterMove(Bookmark from, Bookmark to) {
    List<Bookmark> kept = new ArrayList<>(places);
    kept.add(from);
    kept.removeIf(place -> place.position() >= to.position());
    for (int i = kept.size() - 2; i > 0; i--) {
      long following = kept.get(i + 1).position();
      if (following - kept.get(i - 1).position() <= SPACING * (to.position() - following)) {
        kept.remove(i);
      }
    }
    return new Trail(
        List.copyOf(kept.subList(Math.max(0, kept.size() - MAX_PLACES), kept.size())),
        timeline,
        rollback);
  }

  /**
   * Returns the shard's timeline if a new one has replaced it. A swap to another instance does not.
   */
  Optional<String> endedTimeline(KnownTimelines timelines) {
    return timeline.filter(timelines::isSuperseded);
  }

  /** Returns the last rollback, even if the shard has not read since. */
  Optional<String> lastRollback(KnownTimelines timelines) {
    return endedTimeline(timelines).or(() -> rollback);
  }

  Trail afterReadOn(String instance, KnownTimelines timelines) {
    Optional<String> current = Optional.ofNullable(timelines.current(instance));
    return current.equals(timeline) ? this : new Trail(places, current, lastRollback(timelines));
  }

  /** Notes a rollback by a place that it has taken, since a short one starts no timeline. */
  Trail afterLossOf(Bookmark place) {
    return new Trail(places, timeline, Optional.of(place.position() + "." + place.nonce()));
  }
}
