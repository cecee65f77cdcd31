package io.stillpoint.engine.deployment;

import io.stillpoint.engine.deployment.timeline.History;
import io.stillpoint.engine.deployment.timeline.InstanceRecord;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.engine.time.EngineClock;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Watches an instance's record for signs of other servers while this server doubts its own
 * database. It compares no clocks: a server counts as live if it changes the record. Not
 * thread-safe.
 */
final class PeerWatch {
  /** How long the record must stay unchanged to show that no server sees its timeline. */
  private static final Duration QUIET_PERIOD = Timelines.INTERVAL.multipliedBy(3);

  private final EngineClock clock;

  /** Null while there is no doubt. */
  private @Nullable Start start;

  private Countdown quiet;
  private long heartbeats;
  private long stamp;

  private record Start(String address, String timeline, long heartbeats, long stamp) {}

  PeerWatch(EngineClock clock) {
    this.clock = clock;
    quiet = clock.after(QUIET_PERIOD);
  }

  /**
   * Records a reading, and begins anew if the address or the registered timeline has changed.
   *
   * @param found the database's history, whose stamp may not be registered yet; null if it has none
   */
  void observe(String address, InstanceRecord registered, @Nullable History found) {
    String timeline = registered.history().current().id();
    stamp = registered.history().stamp().number();
    if (start == null || !start.address().equals(address) || !start.timeline().equals(timeline)) {
      long ownStamp = found == null ? 0 : found.stamp().number();
      start = new Start(address, timeline, registered.heartbeats(), Math.max(stamp, ownStamp));
      restartTimer();
    } else if (registered.heartbeats() != heartbeats) {
      restartTimer();
    }
    heartbeats = registered.heartbeats();
  }

  /** Discards the quiet time so far, because whatever hindered a check may hinder the others. */
  void restartTimer() {
    quiet = clock.after(QUIET_PERIOD);
  }

  void end() {
    start = null;
  }

  /** Stays true if that server stops, so that its restart does not let a copy take over. */
  boolean hasSeenHeartbeat() {
    return start != null && heartbeats != start.heartbeats();
  }

  /** Returns whether the registered stamp was written after the doubt began. */
  boolean hasSeenNewStamp() {
    return start != null && stamp > start.stamp();
  }

  boolean isQuiet() {
    return start != null && quiet.hasPassed();
  }
}
