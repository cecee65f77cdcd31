package io.stillpoint.engine.table.ttl;

import io.stillpoint.engine.catalog.index.ExpiryIndex;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.engine.time.EngineClock;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Decides when a sweep looks for items that were written long after their expiry time, and where.
 *
 * <p>Such items lie among the entries that the sweep has deleted. A read must skip each of those
 * until the database purges it, which Cassandra does after days, and PostgreSQL once no older
 * snapshot is open. The walk therefore pauses in proportion to its cost. If it is slow, it also
 * goes back in slices, so that no read grows with the number of deletions. Not thread-safe.
 */
final class HistoryWalk {
  /** A slice postpones the next one by this multiple of its duration. */
  private static final int PAUSE_FACTOR = 20;

  /** Applies instead while clients write many such items. */
  private static final int BACKLOG_PAUSE_FACTOR = 4;

  /** After a fruitless walk, this limits the rereading to 1,000 deleted entries a second. */
  private static final Duration PAUSE_PER_DELETION = Duration.ofMillis(1);

  private static final long MAX_COUNTED_DELETIONS = 300_000;

  /** A read is slow if it takes this much more than twice a read of recent times. */
  private static final Duration SLOW_READ = Duration.ofMillis(50);

  private static final long MIN_SLICE_SECONDS = 60;
  private static final int SLICE_GROWTH = 4;

  private final EngineClock clock;
  private Countdown due;
  private long sliceSeconds = ExpiryIndex.MAX_AGE_SECONDS;

  /** The time to which the current walk has gone back; empty between walks. */
  private OptionalLong reached = OptionalLong.empty();

  private boolean metSlowSlice;
  private long deletions;

  HistoryWalk(EngineClock clock) {
    this.clock = clock;
    due = clock.after(Duration.ZERO);
  }

  Countdown due() {
    return due;
  }

  /** Returns whether the history is too slow to be read at once. */
  boolean isSliced() {
    return reached.isPresent() || sliceSeconds < ExpiryIndex.MAX_AGE_SECONDS;
  }

  /** Counts deleted entries of recent times, which will be part of the history. */
  void addDeletions(long count) {
    deletions = Math.min(MAX_COUNTED_DELETIONS, deletions + count);
  }

  /** Returns the part of the history to read next. */
  TimeSpan nextSlice(TimeSpan history) {
    long to = Math.max(history.from() + 1, Math.min(history.to(), reached.orElse(history.to())));
    return new TimeSpan(Math.max(history.from(), to - sliceSeconds), to);
  }

  /**
   * Moves on after a scan of {@link #nextSlice}.
   *
   * @param usualReadTime that of recent times, which accounts for the distance to the database
   */
  void advance(TimeSpan history, SpanScan scan, Duration usualReadTime) {
    long from = nextSlice(history).from();
    boolean slow =
        !scan.hadBacklog()
            && scan.leastReadTime().compareTo(usualReadTime.multipliedBy(2).plus(SLOW_READ)) > 0;
    metSlowSlice |= slow;
    Duration pause =
        scan.totalReadTime().multipliedBy(scan.hadBacklog() ? BACKLOG_PAUSE_FACTOR : PAUSE_FACTOR);
    if (from > history.from()) {
      reached = OptionalLong.of(from);
      sliceSeconds =
          slow ? Math.max(MIN_SLICE_SECONDS, sliceSeconds / 2) : sliceSeconds * SLICE_GROWTH;
    } else {
      reached = OptionalLong.empty();
      sliceSeconds = metSlowSlice ? MIN_SLICE_SECONDS : ExpiryIndex.MAX_AGE_SECONDS;
      metSlowSlice = false;
      if (scan.deleted() == 0 && !scan.hasFailed()) {
        pause = pause.plus(PAUSE_PER_DELETION.multipliedBy(deletions));
      }
    }
    due = clock.after(pause);
  }
}
