package io.stillpoint.engine.table.lifecycle;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.protocol.error.ServiceException;
import java.time.Duration;

/** The time allowed for one attempt to create, change or delete a table on its instance. */
record Attempt(Duration limit, Deadline deadline) {
  /** Half of the request timeout. */
  private static final Duration MAX_IN_REQUEST = Duration.ofMillis(2_500);

  static Attempt of(Duration limit) {
    return new Attempt(limit, Deadline.after(limit));
  }

  /** Starts a request's own attempt, which leaves time to record the outcome and to respond. */
  static Attempt within(Deadline request) {
    return of(Duration.ofNanos(Math.min(request.remainingNanos() / 2, MAX_IN_REQUEST.toNanos())));
  }

  /** Returns whether half of the time is used, since a backend may give up before the deadline. */
  boolean wasSlow() {
    return deadline.remainingNanos() < limit.toNanos() / 2;
  }

  /**
   * Returns whether a request should succeed despite this attempt's failure, and leave the work to
   * the poller. A prompt refusal goes to the client instead, because more time would not help.
   */
  boolean shouldDefer(RuntimeException failure) {
    return failure instanceof OutcomeUnknownException
        || ((failure instanceof TransientException || failure instanceof ServiceException)
            && wasSlow());
  }
}
