package io.stillpoint.engine.table.ttl;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.ServerRegistry;
import io.stillpoint.engine.deployment.ServerRegistry.Peer;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.engine.time.EngineClock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a server whose clock is far ahead of all others from deleting items that have not expired.
 * Thread-safe.
 */
final class ClockCheck {
  /** Well above the time between a server's reports. */
  private static final Duration MAX_LEAD = Duration.ofMinutes(2);

  private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(5);

  private record Reading(List<Peer> peers, Countdown expiry) {}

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
              servers.livePeers(TableData.defaultDeadline()), clock.after(REFRESH_INTERVAL));
      last = reading;
    }
    List<Peer> peers = reading.peers();
    if (!peers.isEmpty() && peers.stream().allMatch(peer -> isFarAheadOf(peer, now))) {
      throw new TransientException(
          "This server deletes no items, because its clock is far ahead of the times that all others have reported. See server:list.");
    }
  }

  /** The peer's clock has kept running since its report, even if it could not make another. */
  private boolean isFarAheadOf(Peer peer, Instant now) {
    return now.isAfter(peer.report().contact().plus(peer.age(clock)).plus(MAX_LEAD));
  }
}
