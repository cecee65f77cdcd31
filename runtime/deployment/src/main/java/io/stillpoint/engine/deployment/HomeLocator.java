package io.stillpoint.engine.deployment;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.BackendServices;
import io.stillpoint.engine.backend.InstanceAdmission;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.deployment.MoveMarker.State;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.Throwables;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the metadata store by following {@link MoveMarker}s from the home instance, and keeps this
 * server's calls away from it during a move. See docs/internals/home-move.md. Thread-safe.
 */
@Component(service = HomeLocator.class)
public final class HomeLocator {
  private static final Logger LOG = LoggerFactory.getLogger(HomeLocator.class);

  /** How long a call waits for a move before it treats the store as unavailable. */
  private static final Duration WAIT = Duration.ofSeconds(2);

  /** Longer than the time between heartbeats, and shorter than a database's default lease. */
  private static final Duration MAX_PAUSE = Duration.ofSeconds(5);

  /** Longer than most calls' timeouts. After a shorter pause, a server cannot yet be dismissed. */
  private static final Duration MAX_CALL = Duration.ofSeconds(6);

  private static final Duration ADOPTION_TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_HOPS = 16;

  private final BackendDirectory backends;
  private final BackendServices services;
  private final InstanceAdmission admission;
  private final EngineClock clock;
  private final HomeName home;
  private final KnownDatabases databases;

  /** Each lease holds the read lock. Whatever changes a marker holds the write lock. */
  private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();

  /** Whether the store may have a marker, so that it must be located before its next use. */
  private volatile boolean inDoubt;

  /** If this passes before the next lease, the server has been paused. */
  private volatile Countdown nextLeaseDue;

  /** Where the markers last led nowhere, or null. */
  private volatile @Nullable DeadEnd deadEnd;

  /** False for an embedded engine without a data folder, which uses whatever store it is given. */
  private final boolean verifies;

  /** A marker on the store of an instance, whose peer is unreachable or lacks the store. */
  record DeadEnd(Hop hop, String problem) {}

  /** A marker, and the instance whose store has it. */
  record Hop(String instance, MoveMarker marker) {}

  @Activate
  public HomeLocator(
      @Reference BackendDirectory backends,
      @Reference BackendServices services,
      @Reference InstanceAdmission admission,
      @Reference EngineClock clock,
      @Reference HomeName home,
      @Reference KnownDatabases databases,
      @Reference ServerFolder folder) {
    this.backends = backends;
    this.services = services;
    this.admission = admission;
    this.clock = clock;
    this.home = home;
    this.databases = databases;
    nextLeaseDue = clock.after(MAX_PAUSE);
    verifies = folder.path() != null;
    if (verifies) {
      services.addListener(this::onInstanceChanged);
    }
  }

  private void onInstanceChanged(String instance) {
    if (home.is(instance) && !backends.isServing(instance)) {
      // Another server may move the store while this one is cut off.
      doubt();
    }
  }

  /**
   * Leases the store to the calling thread, which must also close the lease. Closing throws {@link
   * OutcomeUnknownException} if another server may have moved the store meanwhile.
   */
  Lease<CoordinationStore> lease() {
    Countdown pause = clock.after(MAX_CALL);
    lookForMarkerAfterPause();
    if (inDoubt) {
      leaseVerified().close();
      exclusively(WAIT, () -> inDoubt ? locate(home.get(), Deadline.after(WAIT)) : "");
    }
    acquire(lock.readLock(), WAIT);
    try {
      if (inDoubt) {
        throw moving();
      }
      adoptNewHome();
      return leaseVerified().onClose(() -> release(pause));
    } catch (RuntimeException e) {
      lock.readLock().unlock();
      throw e;
    }
  }

  private void release(Countdown pause) {
    try {
      // The holder of the write lock has written any marker itself.
      if (mayHaveMissedMove(pause) && !lock.isWriteLockedByCurrentThread()) {
        requireUnmoved();
      }
    } finally {
      lock.readLock().unlock();
    }
  }

  /** A write may have come before or after the move's copy, and a read may be outdated. */
  private void requireUnmoved() {
    try {
      if (lookForMarker()) {
        throw moving();
      }
    } catch (StorageException | ServiceException e) {
      throw new OutcomeUnknownException(
          "Cannot confirm a slow call to the metadata store: " + Throwables.message(e), e);
    }
  }

  private void lookForMarkerAfterPause() {
    Countdown next = clock.after(MAX_PAUSE);
    if (!inDoubt && mayHaveMissedMove(nextLeaseDue)) {
      lookForMarker();
    }
    nextLeaseDue = next;
  }

  /**
   * A database stops counting a paused server, so another one can move the store meanwhile. The
   * backend then reconnects without reporting an outage.
   */
  private boolean mayHaveMissedMove(Countdown pause) {
    return verifies && pause.hasPassed() && backends.isShared(home.get());
  }

  /** Returns whether the store has a marker, which the next lease then follows. */
  private boolean lookForMarker() {
    try (Lease<CoordinationStore> store = leaseVerified()) {
      Optional<MoveMarker> marker = MoveMarker.read(store.service(), Deadline.after(WAIT));
      marker.ifPresent(found -> doubt());
      return marker.isPresent();
    }
  }

  /** Follows a change of {@code home=} on a running server, which has no data yet. */
  private void adoptNewHome() {
    if (verifies && !databases.isHome(home.get())) {
      try (Lease<CoordinationStore> store = leaseVerified();
          Lease<StorageEngine> storage = backends.lease(store.properties().name())) {
        databases.adoptHome(storage, store.service(), Deadline.after(ADOPTION_TIMEOUT));
      }
    }
  }

  Optional<DeadEnd> deadEnd() {
    return Optional.ofNullable(deadEnd);
  }

  /**
   * Makes the store at a dead end the metadata store, and gives up its peer. This counts as a move,
   * so that the peer cannot pass for a successor if it returns.
   */
  void resumeAt(Hop last, Deadline deadline) {
    acquire(lock.writeLock(), WAIT);
    try (Lease<CoordinationStore> store = backends.leaseCoordination(last.instance())) {
      if (deadEnd().filter(end -> end.hop().equals(last)).isEmpty()
          || !MoveMarker.read(store.service(), deadline).equals(Optional.of(last.marker()))) {
        throw ServiceException.validation("The move has just changed. Run recover again.");
      }
      StoreIdentity.update(store.service(), StoreIdentity::afterMove, deadline);
      last.marker().delete(store.service(), deadline);
      databases.abandonHome();
      admission.reconsider(last.instance());
      locate(last.instance(), deadline);
    } finally {
      lock.writeLock().unlock();
    }
  }

  /** Fails like {@link #lease} if the store is known to be unavailable. Does not block. */
  void requireAvailable() {
    DeadEnd current = deadEnd;
    if (current != null) {
      throw new ServiceException(ErrorType.SERVICE_UNAVAILABLE, current.problem());
    }
    leaseVerified().close();
  }

  private Lease<CoordinationStore> leaseVerified() {
    String name = home.get();
    Lease<CoordinationStore> lease = backends.leaseCoordination(name);
    boolean boundElsewhere = databases.isBound() && !databases.isHome(name);
    if (verifies && (boundElsewhere || !admission.isAdmitted(name))) {
      lease.close();
      throw unverified(name);
    }
    return lease;
  }

  static ServiceException unverified(String home) {
    return new ServiceException(
        ErrorType.SERVICE_UNAVAILABLE,
        "The home instance '" + home + "' has not been admitted. See backend:list.");
  }

  /** Makes the next lease look for a marker first. */
  void doubt() {
    inDoubt = true;
  }

  /** Waits for the open leases to close, and runs an action while new ones wait. */
  <T> T exclusively(Duration wait, Supplier<T> action) {
    acquire(lock.writeLock(), wait);
    try {
      return action.get();
    } finally {
      lock.writeLock().unlock();
    }
  }

  /** Makes the instance to which the markers lead from {@code start} the home, and returns it. */
  String locate(String start, Deadline deadline) {
    acquire(lock.writeLock(), WAIT);
    inDoubt = false;
    try {
      String found = follow(start, null, MAX_HOPS, deadline);
      deadEnd = null;
      if (!found.equals(home.get())) {
        LOG.info("The metadata store is on the instance '{}', not on '{}'", found, home.get());
        home.relocate(found);
        services.notifyListeners(found);
      }
      return found;
    } catch (RuntimeException e) {
      inDoubt = true;
      throw e;
    } finally {
      lock.writeLock().unlock();
    }
  }

  /** Ends any interrupted move on the way. {@code via} is the marker that names the instance. */
  private String follow(String instance, @Nullable Hop via, int hops, Deadline deadline) {
    try (Lease<CoordinationStore> lease = leaseOnTheWay(instance, via)) {
      CoordinationStore store = lease.service();
      Optional<StoreIdentity> identity = StoreIdentity.read(store, deadline);
      if (via != null
          && (hops == 0
              || identity.filter(found -> found.hasReached(via.marker().peerStore())).isEmpty())) {
        throw lost(via, "This server's instance of that name does not hold it.");
      }
      MoveMarker marker = MoveMarker.read(store, deadline).orElse(null);
      if (marker != null) {
        boolean committed =
            via != null
                && via.marker().state() == State.MOVED
                && identity.orElseThrow().position().equals(via.marker().peerStore());
        if (marker.state() == State.MOVED || (marker.state() == State.INCOMING && !committed)) {
          return follow(marker.peer(), new Hop(instance, marker), hops - 1, deadline);
        }
        marker.delete(store, deadline);
      }
      if (!home.is(instance) && admission.isAdmitted(instance)) {
        databases.setHome(instance, identity.orElseThrow(StoreIdentity::missing));
        databases.markUsed(instance);
      }
      return instance;
    } catch (StaleRevisionException e) {
      // Another server has just committed, aborted or completed the move.
      return follow(instance, via, hops, deadline);
    }
  }

  private Lease<CoordinationStore> leaseOnTheWay(String instance, @Nullable Hop via) {
    try {
      return backends.leaseCoordination(instance);
    } catch (ServiceException e) {
      throw via == null ? e : lost(via, Throwables.message(e));
    }
  }

  private ServiceException lost(Hop via, String cause) {
    String text =
        via.marker().state() == State.MOVED
            ? "The metadata store has moved to the instance '%s'. %s If instance:list lacks that instance or shows an old address, copy its file from etc/ of the server that moved the store."
            : "A move of the metadata store from the instance '%s' was interrupted. %s Start the server that ran home:move.";
    String message =
        text.formatted(via.marker().peer(), cause) + " If that database is lost, run recover.";
    if (deadEnd().filter(last -> last.problem().equals(message)).isEmpty()) {
      LOG.info("{}", message);
    }
    deadEnd = new DeadEnd(via, message);
    return new ServiceException(
        ErrorType.SERVICE_UNAVAILABLE, message, "The metadata store is being moved.");
  }

  private static void acquire(Lock lock, Duration wait) {
    boolean acquired;
    try {
      acquired = lock.tryLock(wait.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      acquired = lock.tryLock();
    }
    if (!acquired) {
      throw moving();
    }
  }

  private static ServiceException moving() {
    return new ServiceException(
        ErrorType.SERVICE_UNAVAILABLE, "The metadata store is busy or being moved.");
  }
}
