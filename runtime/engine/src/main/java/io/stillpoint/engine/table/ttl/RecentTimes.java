package io.stillpoint.engine.table.ttl;

import io.stillpoint.engine.time.Countdown;
import io.stillpoint.engine.time.EngineClock;
import java.time.Duration;

/**
 * Decides which recent expiry times a pass reads. A pass overlaps the previous one, because a
 * client can write an item that has just expired. While items keep expiring, the overlap is full of
 * deleted entries, so most passes then shorten it. Not thread-safe.
 *
 * <p>Passes move on after a failed read, which may have had too many deleted entries to skip. Once
 * reads succeed again, one pass returns to the missed times. If that pass fails too, those times
 * are left to the {@link HistoryWalk}.
 */
final class RecentTimes {
  private static final long OVERLAP_SECONDS = 60;
  private static final long SHORT_OVERLAP_SECONDS = 2;
  private static final Duration FULL_OVERLAP_INTERVAL = Duration.ofSeconds(5);

  private final EngineClock clock;

  /** The epoch second at which the next pass with the full overlap begins. */
  private long fullFrom;

  /** The same for a pass with the short overlap. */
  private long shortFrom;

  private Countdown fullDue;

  private Gap gap = new Gap.None();

  /** The times that failed reads have missed. */
  private sealed interface Gap {
    record None() implements Gap {}

    /** Reads have failed for the times from an epoch second on. */
    record Open(long from) implements Gap {}

    /** Reads succeed again, and the next pass returns to the missed times. */
    record Closing() implements Gap {}
  }

  RecentTimes(EngineClock clock) {
    this.clock = clock;
    fullFrom = clock.instant().minus(Duration.ofHours(1)).getEpochSecond();
    fullDue = clock.after(Duration.ZERO);
  }

  /** Returns the epoch second at which the history ends and the recent times begin. */
  long start(long now) {
    // The clock may have been set back.
    return Math.min(fullFrom, now - OVERLAP_SECONDS);
  }

  /** Returns the times for a pass that begins now. */
  TimeSpan beginPass(long now) {
    long from = Math.min(shortFrom, now - SHORT_OVERLAP_SECONDS);
    if (fullDue.hasPassed()) {
      from = start(now);
      fullFrom = now - OVERLAP_SECONDS;
      fullDue = clock.after(FULL_OVERLAP_INTERVAL);
    }
    shortFrom = now - SHORT_OVERLAP_SECONDS;
    return new TimeSpan(from, now + 1);
  }

  void endPass(SpanScan scan) {
    fullFrom = Math.min(fullFrom, scan.oldestUndeleted());
    if (gap instanceof Gap.Closing) {
      gap = new Gap.None();
    } else if (scan.hasFailedRead()) {
      long from = scan.span().from();
      gap = new Gap.Open(gap instanceof Gap.Open open ? Math.min(open.from(), from) : from);
    } else if (gap instanceof Gap.Open open) {
      gap = new Gap.Closing();
      fullFrom = Math.min(fullFrom, open.from());
    }
    if (gap instanceof Gap.Closing || scan.deleted() == 0 || scan.hasFailed()) {
      fullDue = clock.after(Duration.ZERO);
    }
  }
}
