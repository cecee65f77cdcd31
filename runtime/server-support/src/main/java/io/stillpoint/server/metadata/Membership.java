package io.stillpoint.server.metadata;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.support.coordination.EpochMark;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this server in the {@link Roster}, and advances the epoch (COORD-7). A server joins with
 * its first change, so merely looking at an instance's store leaves no trace. Methods block.
 * Thread-safe.
 *
 * <p>Heartbeats and epochs take their numbers from one rising series, whose latest number the
 * {@link EpochMark} keeps outside the database. A database that is behind the mark was restored.
 *
 * <p>The roster does what a session lock does on PostgreSQL. The engine's list of servers cannot
 * replace it: that list is kept in the store, only after admission, and asks the store whether any
 * of its reports can be live.
 */
final class Membership {
  private static final Logger LOG = LoggerFactory.getLogger(Membership.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(2);

  private final MetadataTable table;
  private final Supplier<Member> member;
  private final Sightings sightings = new Sightings();

  /** Starts its thread only when the server joins. */
  private final ScheduledExecutorService timer = Threads.scheduler("stillpoint-heartbeat", 1);

  /** Guards the mark and the changes of the fields below. */
  private final Lock lock = new ReentrantLock(true);

  /** The highest number that this server has seen, even if it could not write the mark. */
  private long highest;

  private boolean markFailing;

  /** The number of this server's latest heartbeat, even if its commit has failed. */
  private long latestAttempt;

  /** Passes once no other server has written heartbeats under this one's ID for a while. */
  private volatile Deadline duplicateGone = Deadline.after(Duration.ZERO);

  private volatile boolean joined;
  private volatile boolean everJoined;

  Membership(MetadataTable table, Supplier<Member> member) {
    this.table = table;
    this.member = member;
  }

  boolean hasEverJoined() {
    return everJoined;
  }

  /** Runs a transaction as a member, after creating the store and joining it if necessary. */
  <T> T change(Deadline deadline, Function<Transaction, T> work) {
    join(deadline);
    return table.transact(deadline, work);
  }

  void join(Deadline deadline) {
    try {
      if (!joined) {
        locked(deadline, () -> enter(deadline));
      }
    } catch (OutcomeUnknownException e) {
      // The caller's own change has not begun.
      throw new TransientException("Cannot open the metadata store: " + e.getMessage(), e);
    }
  }

  /** Creates the store if it is new, and begins a new epoch unless another server is running. */
  private void enter(Deadline deadline) {
    if (joined) {
      return;
    } else if (timer.isShutdown()) {
      throw new TransientException("The metadata store has been closed.");
    }
    highest = Math.max(highest, readMark());
    table.createIfNew(deadline);
    if (!hasOtherServers(deadline)) {
      table.retry(deadline, () -> advanceEpoch(deadline));
    }
    beat(deadline);
    joined = true;
    if (!everJoined) {
      everJoined = true;
      scheduleBeats();
    }
  }

  private void scheduleBeats() {
    long interval = member.get().heartbeatInterval().toNanos();
    try {
      var _ = timer.scheduleWithFixedDelay(this::onTimer, interval, interval, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      // The store has just been closed.
    }
  }

  private void onTimer() {
    Deadline deadline = Deadline.after(TIMEOUT);
    try {
      locked(deadline, () -> beatUnlessMoved(deadline));
    } catch (RuntimeException e) {
      // Whatever hinders this server may hinder the others, so their silence so far means nothing.
      sightings.retainOnly(Set.of());
      LOG.debug("Cannot write a heartbeat to the metadata store: {}", e.toString());
    }
  }

  private void beatUnlessMoved(Deadline deadline) {
    if (!joined) {
      return;
    }
    // A restored table can reach the same revision with another header, which only this look shows.
    if (table.retry(deadline, () -> table.isMoving(table.find(deadline).orElseThrow(), deadline))) {
      leave(deadline);
    } else {
      beat(deadline);
    }
  }

  private void beat(Deadline deadline) {
    highest = table.transact(deadline, transaction -> beat(transaction, deadline));
    EpochMark mark = member.get().mark();
    try {
      if (mark != null) {
        mark.writeWithoutSync(highest);
      }
      markFailing = false;
    } catch (IOException e) {
      if (!markFailing) {
        LOG.warn("After a restart, this server could overlook a restore. {}", e.getMessage());
      }
      markFailing = true;
    }
  }

  /** Writes a heartbeat and returns its number. After a restore, it first begins a new epoch. */
  private long beat(Transaction transaction, Deadline deadline) {
    Roster roster = Roster.read(transaction);
    long stored = Math.max(roster.heartbeat(), transaction.header().epoch());
    if (stored < highest) {
      LOG.warn("The metadata store was rolled back. A new epoch fences the owners of all jobs.");
      advanceEpoch(deadline);
      throw new Conflict();
    }
    if (joined && roster.servers().getOrDefault(member.get().id(), 0L) > latestAttempt) {
      noteDuplicate();
    }
    latestAttempt = stored + 1;
    Map<String, Long> servers = liveOthers(roster);
    servers.put(member.get().id(), stored + 1);
    new Roster(stored + 1, servers).write(transaction);
    return stored + 1;
  }

  /** A server on a copy of this one's data folder shares its place in the roster. */
  private void noteDuplicate() {
    if (duplicateGone.hasPassed()) {
      LOG.warn(
          "Another server has this server's ID, {}. Stop one, and give it a new data folder with"
              + " copies of only etc/ and keys/.",
          member.get().id());
    }
    duplicateGone = Deadline.after(member.get().maxSilence());
  }

  private View advanceEpoch(Deadline deadline) {
    View view = table.find(deadline).orElseThrow();
    return beginEpoch(view, view.header(), 0, deadline);
  }

  /**
   * Installs a header with an epoch above all that the store has had, and above {@code floor}.
   *
   * @throws Conflict if the view is out of date
   */
  View beginEpoch(View view, Header header, long floor, Deadline deadline) {
    return MetadataTable.locked(
        lock,
        deadline,
        () -> {
          long heartbeat = Roster.read(new Transaction(view, view.header(), deadline)).heartbeat();
          long stored = Math.max(heartbeat, view.header().epoch());
          long number = 1 + Math.max(floor, Math.max(highest, stored));
          // The mark first: a crash in between then only skips a number.
          writeMark(number);
          View next = view.alter(header.inEpoch(number), deadline);
          highest = number;
          return next;
        });
  }

  boolean hasOtherServers(Deadline deadline) {
    return !liveOthers(table.transact(deadline, Roster::read)).isEmpty()
        || !duplicateGone.hasPassed();
  }

  /** Returns a mutable copy of the roster's other servers, without those that have gone silent. */
  private Map<String, Long> liveOthers(Roster roster) {
    Member self = member.get();
    Map<String, Long> others = new TreeMap<>(self.shared() ? roster.servers() : Map.of());
    others.remove(self.id());
    sightings.retainOnly(others.keySet());
    others
        .entrySet()
        .removeIf(
            each -> sightings.note(self.maxSilence(), each.getKey(), each.getValue()).hasPassed());
    return others;
  }

  /** Ends the heartbeats. Does not block. */
  void stop() {
    timer.shutdownNow();
  }

  /** Ends the heartbeats, and tries for two seconds to leave the roster. */
  void close() {
    stop();
    Deadline deadline = Deadline.after(LEAVE_TIMEOUT);
    try {
      if (joined) {
        locked(deadline, () -> leave(deadline));
      }
    } catch (StorageException e) {
      LOG.debug("The other servers will notice later that this one has left: {}", e.getMessage());
    }
  }

  private void leave(Deadline deadline) {
    table.transact(
        deadline,
        transaction -> {
          Roster roster = Roster.read(transaction);
          Roster without = new Roster(roster.heartbeat(), liveOthers(roster));
          without.write(transaction);
          return without;
        });
    joined = false;
  }

  private void locked(Deadline deadline, Runnable work) {
    MetadataTable.locked(
        lock,
        deadline,
        () -> {
          work.run();
          return work;
        });
  }

  private long readMark() {
    EpochMark mark = member.get().mark();
    try {
      return mark == null ? 0 : mark.read();
    } catch (IOException e) {
      throw new TransientException("Cannot open the metadata store: " + e.getMessage(), e);
    }
  }

  private void writeMark(long number) {
    EpochMark mark = member.get().mark();
    try {
      if (mark != null) {
        mark.write(number);
      }
    } catch (IOException e) {
      throw new TransientException("Cannot record the recovery epoch: " + e.getMessage(), e);
    }
  }
}
