package io.stillpoint.engine.deployment;

import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.deployment.timeline.History;
import io.stillpoint.engine.deployment.timeline.InstanceRecord;
import io.stillpoint.engine.deployment.timeline.UnconfirmedMove;
import io.stillpoint.engine.time.EngineClock;
import java.time.Duration;
import java.util.Optional;

/**
 * This server's own copy of the record that it last verified for an instance, kept in the {@link
 * LocalState}. It reveals a rollback of the metadata store, and stands in for the store during an
 * outage.
 *
 * <p>The copy is not synced: an older or missing one only lets a rollback go unnoticed. One thread
 * at a time may call {@link #set}; the other methods are thread-safe.
 */
final class Witness {
  private static final String SECTIONS = "timeline/";
  private static final RecordCodec<Optional<InstanceRecord>> CODEC =
      RecordCodec.json(
          "witness",
          fields -> Optional.of(fields.inline(InstanceRecord.LAYOUT, Optional::orElseThrow)));

  private final LocalState.Section<Optional<InstanceRecord>> record;
  private final EngineClock clock;

  /** When this server started, or last saw a new stamp. */
  private volatile long stampedNanos;

  private volatile boolean setInThisRun;

  Witness(LocalState state, String instance, EngineClock clock) {
    this.clock = clock;
    stampedNanos = clock.nanoTime();
    record = section(state, instance);
  }

  static LocalState.Section<Optional<InstanceRecord>> section(LocalState state, String instance) {
    return state.section(SECTIONS + instance, CODEC, Optional.empty());
  }

  /** Forgets the records of all instances, because the server changes to another metadata store. */
  static void forgetAll(LocalState state) {
    state.forget(SECTIONS);
  }

  Optional<InstanceRecord> get() {
    return record.get();
  }

  /** Returns whether this server has seen no new stamp for some time. */
  boolean isUnchangedFor(Duration time) {
    return clock.nanoTime() - stampedNanos > time.toNanos();
  }

  /** Remembers a record that the metadata store has registered. Logs a failure to save it. */
  void set(InstanceRecord registered) {
    if (get().filter(last -> last.history().equals(registered.history())).isEmpty()) {
      stampedNanos = clock.nanoTime();
    }
    record.setWithoutSync(Optional.of(registered));
    setInThisRun = true;
  }

  /**
   * Returns whether this server has followed the home's database to its new address: it has kept
   * running, or it was the last to use the database before the move. A copy of a data folder has a
   * new server ID, and so has no mark.
   */
  boolean vouchesFor(UnconfirmedMove move, History found, String server) {
    InstanceRecord last = get().orElse(null);
    if (last == null || last.move() != null) {
      return false;
    }
    History known = last.history();
    boolean unbroken =
        found.identity().equals(known.identity())
            && found.current().equals(known.current())
            && found.continues(known);
    // One more, because a server can be killed between writing a stamp and remembering it.
    boolean wasLastUser =
        known.marks().containsKey(server) && move.stamp() <= known.stamp().number() + 1;
    return unbroken && (setInThisRun || wasLastUser);
  }
}
