package io.stillpoint.engine.deployment;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.deployment.MoveMarker.State;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.Throwables;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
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

  private static final int MAX_HOPS = 16;

  private final BackendDirectory backends;
  private final HomeName home;
  private final InstanceIdentities identities;

  /** Each lease holds the read lock. Whatever changes a marker holds the write lock. */
  private final ReadWriteLock lock = new ReentrantReadWriteLock();

  /** Whether the store may have a marker, so that it must be located before its next use. */
  private volatile boolean inDoubt;

  /** Why the markers last led nowhere, or null. */
  private volatile @Nullable String problem;

  @Activate
  public HomeLocator(
      @Reference BackendDirectory backends,
      @Reference HomeName home,
      @Reference InstanceIdentities identities,
      @Reference ServerFolder folder) {
    this.backends = backends;
    this.home = home;
    this.identities = identities;
    if (folder.path() != null) {
      backends.services().addListener(this::onInstanceChanged);
    }
  }

  private void onInstanceChanged(String instance) {
    if (home.is(instance) && !backends.isServing(instance)) {
      // Another server may move the store while this one is cut off.
      doubt();
    }
  }

  /** Leases the store to the calling thread, which must also close the lease. */
  Lease<CoordinationStore> lease() {
    if (inDoubt) {
      leaseVerified().close();
      exclusively(WAIT, () -> inDoubt ? locate(home.get(), Deadline.after(WAIT)) : "");
    }
    acquire(lock.readLock(), WAIT);
    try {
      if (inDoubt) {
        throw moving();
      }
      return leaseVerified().onClose(lock.readLock()::unlock);
    } catch (RuntimeException e) {
      lock.readLock().unlock();
      throw e;
    }
  }

  /** Fails like {@link #lease} if the store is known to be unavailable. Does not block. */
  void requireAvailable() {
    String current = problem;
    if (current != null) {
      throw new ServiceException(ErrorType.SERVICE_UNAVAILABLE, current);
    }
    leaseVerified().close();
  }

  private Lease<CoordinationStore> leaseVerified() {
    String name = home.get();
    Lease<CoordinationStore> lease = backends.leaseCoordination(name);
    try {
      identities.requireVerified(name);
      return lease;
    } catch (ServiceException e) {
      lease.close();
      throw e;
    }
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
      problem = null;
      if (!found.equals(home.get())) {
        LOG.info("The metadata store is on the instance '{}', not on '{}'", found, home.get());
        home.relocate(found);
        backends.services().notifyListeners(found);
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
  private String follow(String instance, @Nullable MoveMarker via, int hops, Deadline deadline) {
    try (Lease<CoordinationStore> lease = leaseOnTheWay(instance, via)) {
      CoordinationStore store = lease.service();
      if (via != null
          && (hops == 0 || !InstanceIdentities.holds(store, via.peerStore(), deadline))) {
        throw lost(via, "This server's instance of that name does not hold it.");
      }
      MoveMarker marker = MoveMarker.read(store, deadline).orElse(null);
      if (marker != null) {
        boolean committed =
            via != null
                && via.state() == State.MOVED
                && InstanceIdentities.storeId(store, deadline).equals(Optional.of(via.peerStore()));
        if (marker.state() == State.MOVED || (marker.state() == State.INCOMING && !committed)) {
          return follow(marker.peer(), marker, hops - 1, deadline);
        }
        marker.delete(store, deadline);
      }
      identities.rebind(instance, store, deadline);
      return instance;
    } catch (StaleRevisionException e) {
      // Another server has just committed, aborted or completed the move.
      return follow(instance, via, hops, deadline);
    }
  }

  private Lease<CoordinationStore> leaseOnTheWay(String instance, @Nullable MoveMarker via) {
    try {
      return backends.leaseCoordination(instance);
    } catch (ServiceException e) {
      throw via == null ? e : lost(via, Throwables.message(e));
    }
  }

  private ServiceException lost(MoveMarker via, String cause) {
    String text =
        via.state() == State.MOVED
            ? "The metadata store has moved to the instance '%s'. %s See instance:diag, and compare etc/ with that of the server that moved it."
            : "A move of the metadata store from the instance '%s' was interrupted. %s Start the server that ran home:move.";
    String message = text.formatted(via.peer(), cause);
    if (!message.equals(problem)) {
      LOG.info("{}", message);
    }
    problem = message;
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
