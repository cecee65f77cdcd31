package io.stillpoint.engine.changelog;

import io.stillpoint.engine.time.Countdown;
import io.stillpoint.engine.time.EngineClock;
import java.time.Duration;

/**
 * Decides when the deleted entries at the start of one outbox justify a {@linkplain ChangeLog#fence
 * fence}. Until then every poll steps over them, but a fence briefly holds up the table's requests.
 * Not thread-safe.
 */
final class FenceSchedule {
  /** Fewer deleted entries never cause a fence. */
  private static final long FEW = 1_000;

  /** So many cause a fence without waiting for the interval. */
  private static final long MANY = 20_000;

  private static final int IDLE_PASSES = 2;
  private static final Duration INTERVAL = Duration.ofMinutes(1);

  /** Longer, because a fence makes a swap repeat its current step. */
  private static final Duration INTERVAL_DURING_SWAP = Duration.ofMinutes(5);

  private final EngineClock clock;
  private long mark = -1;
  private Countdown due;
  private Countdown dueDuringSwap;

  FenceSchedule(EngineClock clock) {
    this.clock = clock;
    due = clock.after(INTERVAL);
    dueDuringSwap = clock.after(INTERVAL_DURING_SWAP);
  }

  /**
   * Returns whether to fence now. Call after each poll.
   *
   * @param idlePasses the number of consecutive polls that found no new record
   */
  boolean isDue(LogHead head, int idlePasses, boolean swapping) {
    if (head.mark() != mark) {
      mark = head.mark();
      due = clock.after(INTERVAL);
      dueDuringSwap = clock.after(INTERVAL_DURING_SWAP);
    }
    return isWorthwhile(head)
        && (swapping
            ? dueDuringSwap.hasPassed()
            : due.hasPassed() || idlePasses >= IDLE_PASSES || head.consumed() >= MANY);
  }

  /** Returns whether a fence becomes due even without further writes. */
  static boolean isWorthwhile(LogHead head) {
    return head.consumed() >= FEW;
  }
}
