package io.stillpoint.backup.files;

import static io.stillpoint.engine.codec.FieldType.ISO_TIME;
import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.TEXT;

import io.stillpoint.engine.codec.Layout;
import java.time.Instant;
import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Places a backup, or the end of an archive, in the history of its table. Positions can be compared
 * without trusting a clock, and without a database.
 *
 * @param deployment the ID of the deployment that had the table
 * @param lastSave the time in that deployment's saved state when the backup or archive began, or
 *     null if it had none. It only identifies that state, and is never compared for order
 * @param timeline the timeline of the table's instance, or null if it had none
 * @param era orders the histories of one table name. A new archive, or a backup of a table without
 *     one, gets a higher era than any that the store has under the name. Timelines cannot do this:
 *     a swap or a recreated table may be on an unrelated one, and a short rollback starts none
 * @param sequence orders the positions of one era. It is a time of the change log, which never
 *     decreases, whatever the clocks do. The data has all records before that time
 * @param supersededEnd for a backup of writes that were not archived yet, the time at which its
 *     era's archive ended; otherwise null. While the archive still ends there, the backup is later,
 *     even if a heartbeat from a faster clock raises the archive's sequence
 */
public record Position(
    String deployment,
    @Nullable Instant lastSave,
    @Nullable String timeline,
    long era,
    long sequence,
    @Nullable Instant supersededEnd) {
  /** Orders the positions of one table name, earliest first. */
  public static final Comparator<Position> ORDER =
      Comparator.comparingLong(Position::era).thenComparingLong(Position::sequence);

  public static final Layout<Position> LAYOUT =
      fields ->
          new Position(
              fields.required("deployment", TEXT, Position::deployment),
              fields.optional("lastSave", ISO_TIME, Position::lastSave),
              fields.optional("timeline", TEXT, Position::timeline),
              fields.required("era", LONG, Position::era),
              fields.required("sequence", LONG, Position::sequence),
              fields.optional("supersededEnd", ISO_TIME, Position::supersededEnd));

  public Position withTimeline(@Nullable String newTimeline) {
    return new Position(deployment, lastSave, newTimeline, era, sequence, supersededEnd);
  }

  public Position withEra(long newEra) {
    return new Position(deployment, lastSave, timeline, newEra, sequence, supersededEnd);
  }

  public Position withSequence(long newSequence) {
    return new Position(deployment, lastSave, timeline, era, newSequence, supersededEnd);
  }

  public Position withSupersededEnd(Instant archiveEnd) {
    return new Position(deployment, lastSave, timeline, era, sequence, archiveEnd);
  }

  /** Returns whether no rollback, clone or new archive is known to separate two positions. */
  public boolean sharesHistoryWith(Position other) {
    return era == other.era
        && deployment.equals(other.deployment)
        && Objects.equals(timeline, other.timeline);
  }

  /** Returns whether the backup or archive began after a state had been saved. */
  public boolean follows(SavedState state) {
    return deployment.equals(state.deployment()) && state.time().equals(lastSave);
  }
}
