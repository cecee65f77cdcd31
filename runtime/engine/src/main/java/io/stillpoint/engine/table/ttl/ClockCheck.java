package io.stillpoint.engine.table.ttl;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.ServerRegistry;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.engine.time.EngineClock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a server whose clock is far ahead of all others from deleting items that have not expired.
 * Thread-safe.
 */
final class ClockCheck {
  /** Well above the time between a server's reports. */
  private static final Duration MAX_LEAD = Duration.ofMinutes(2);

  private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(5);

  private record Reading(Optional<Instant> otherClock, Countdown expiry) {}

  private final EngineClock clock;
  private final ServerRegistry servers;
  private volatile @Nullable Reading last;

  ClockCheck(EngineClock clock, ServerRegistry servers) {
    this.clock = clock;
    this.servers = servers;
  }

  /**
   * Checks a time of this server. May block, and fail as {@link Metadata} does.
   *
   * @throws TransientException if other servers run, and none of them is near that time
   */
  void requirePlausible(Instant now) {
    Reading reading = last;
    if (reading == null || reading.expiry().hasPassed()) {
      reading =
          new Reading(
              servers.latestOtherClock(TableData.defaultDeadline()), clock.after(REFRESH_INTERVAL));
      last = reading;
    }
    if (reading.otherClock().filter(other -> now.isAfter(other.plus(MAX_LEAD))).isPresent()) {
      throw new TransientException(
          "This server deletes no items, because its clock is ahead of all others. See server:list.");
    }
  }
}
