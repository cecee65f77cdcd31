package io.stillpoint.backup.handler;

import io.stillpoint.backup.config.BackupStores;
import io.stillpoint.backup.job.BackupJob;
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.engine.backend.Throttle;
import io.stillpoint.engine.job.Attempt;
import io.stillpoint.engine.time.EngineClock;
import java.time.Duration;

/** Keeps one attempt at a {@link BackupJob} to its rate, and lets it wait. Not thread-safe. */
final class JobPace {
  private static final Duration WAIT_INTERVAL = Duration.ofMillis(250);

  private final Attempt attempt;
  private final BackupJob job;
  private final BackupStores stores;
  private final Throttle throttle;

  JobPace(Attempt attempt, BackupJob job, BackupStores stores, EngineClock clock) {
    this.attempt = attempt;
    this.job = job;
    this.stores = stores;
    throttle = new Throttle(clock);
  }

  /**
   * Returns the items per second of the request or else of the current settings; 0 for no limit.
   */
  long rate() {
    Long requested = job.rate();
    return requested == null ? stores.settings().rate() : requested;
  }

  /**
   * Waits until the rate allows for more items, and returns the throttle on which to spend them.
   */
  Throttle awaitAllowance() {
    while (!throttle.limitTo(rate()).delay().isZero()) {
      attempt.throttle(throttle.delay());
      attempt.confirm();
    }
    return throttle;
  }

  /** Waits a moment for an outside event, and shows the reason in {@code job:list}. */
  static void waitFor(Attempt attempt, String reason) {
    attempt.waitBlocked(Problem.of(Problem.Code.WAITING, reason), WAIT_INTERVAL);
    // A wait rarely stores anything, and would notice a cancellation late.
    attempt.confirm();
  }

  /** Like {@link #waitFor}, but the job waits for other jobs, so it has not stalled. */
  static void waitForTurn(Attempt attempt, String reason) {
    attempt.waitQueued(Problem.of(Problem.Code.WAITING_FOR_TURN, reason), WAIT_INTERVAL);
    attempt.confirm();
  }
}
