package io.stillpoint.engine.deployment;

import io.stillpoint.engine.deployment.ownership.Observation.Activity;
import io.stillpoint.engine.deployment.timeline.History;
import io.stillpoint.engine.deployment.timeline.InstanceRecord;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.engine.time.EngineClock;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Watches for signs of other servers while this server doubts an instance's database. It compares
 * no clocks. A <em>peer</em> is live if it changes the instance's record in the metadata store. A
 * <em>stranger</em> has another home, and is live if the database's stamp rises while that record's
 * stays the same. Not thread-safe.
 */
final class PeerWatch {
  /** How long the record must stay unchanged to show that no server sees its timeline. */
  private static final Duration QUIET_PERIOD = Timelines.INTERVAL.multipliedBy(3);

  private final EngineClock clock;

  /**
   * Names the address and registered stamp at which this server, in any run, has seen a stranger.
   */
  private final LocalState.Section<Optional<String>> sighting;

  /** Null while there is no doubt. */
  private @Nullable Start start;

  private Countdown quiet;
  private long heartbeats;
  private long stamp;

  private record Start(String address, String timeline, long heartbeats, long stamp) {}

  /** Null while nothing suggests a stranger. */
  private @Nullable Stamps stamps;

  /**
   * The database's stamp, as it was last read.
   *
   * @param silence for how long it has been seen unchanged
   * @param readNanos the {@link EngineClock#nanoTime} of the read
   */
  private record Stamps(
      String address, long registered, long found, Duration silence, long readNanos) {}

  PeerWatch(LocalState state, String instance, EngineClock clock) {
    this.clock = clock;
    sighting = state.text("stranger/" + instance);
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

  /** Records the numbers of the registered stamp and of the database's, and says what they show. */
  Activity observeStrangers(String address, long registered, long found) {
    Stamps last = stamps;
    long now = clock.nanoTime();
    Optional<String> here = Optional.of(registered + "@" + address);
    Stamps next;
    if (last == null || !last.address().equals(address) || last.registered() != registered) {
      next = new Stamps(address, registered, found, Duration.ZERO, now);
    } else if (found != last.found()) {
      if (found > last.found() && !sighting.get().equals(here)) {
        sighting.setWithoutSync(here);
      }
      next = new Stamps(address, registered, found, Duration.ZERO, now);
    } else {
      // A long gap between two reads may be an outage, in which a stranger cannot stamp either.
      long watched = Math.min(now - last.readNanos(), Timelines.INTERVAL.toNanos());
      next = new Stamps(address, registered, found, last.silence().plusNanos(watched), now);
    }
    stamps = next;
    return Activity.of(sighting.get().equals(here), next.silence().compareTo(QUIET_PERIOD) >= 0);
  }

  /** Discards the quiet time so far, because whatever hindered a check may hinder the others. */
  void restartTimer() {
    quiet = clock.after(QUIET_PERIOD);
    Stamps last = stamps;
    if (last != null) {
      stamps =
          new Stamps(
              last.address(), last.registered(), last.found(), Duration.ZERO, clock.nanoTime());
    }
  }

  void end() {
    start = null;
    stamps = null;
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
