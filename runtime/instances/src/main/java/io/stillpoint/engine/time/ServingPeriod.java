package io.stillpoint.engine.time;

import io.stillpoint.api.error.TransientException;

/**
 * A time in which an instance keeps its storage service and its status. A backend reports
 * CONNECTING when it follows a failover, so the database may have lost what was read in an earlier
 * period. Unlike a timeline, this also covers a loss between two stamps, but proves no loss.
 * Thread-safe.
 */
public final class ServingPeriod {
  private volatile boolean ended;

  /** Ends the period. Only the registration of the storage service calls this method. */
  public void end() {
    ended = true;
  }

  public boolean hasEnded() {
    return ended;
  }

  /** Throws a {@link TransientException} if the period has ended. */
  public void requireUnbroken() {
    if (ended) {
      throw new TransientException("The instance has reconnected while the table was being read.");
    }
  }
}
