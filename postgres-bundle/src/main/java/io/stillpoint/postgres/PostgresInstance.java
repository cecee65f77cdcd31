package io.stillpoint.postgres;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.EpochMark;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.DeferredDrop;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.postgres.catalog.Databases;
import io.stillpoint.postgres.coordination.PostgresCoordination;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.DatabaseException;
import io.stillpoint.postgres.database.DatabasePairing;
import io.stillpoint.postgres.snapshot.PostgresSnapshots;
import io.stillpoint.postgres.snapshot.StepListener;
import io.stillpoint.postgres.storage.PostgresStorage;
import io.stillpoint.support.concurrent.Permits;
import io.stillpoint.support.drop.DropPoller;
import io.stillpoint.support.drop.WakeReason;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One configured instance: reaches its database on a thread of its own, again and again until it
 * does, and serves from it until it is closed. Its services can be called from the start; until it
 * serves, calls are transient. An outage later on is the pool's to mend; it is told as a status for
 * as long as it lasts.
 */
public final class PostgresInstance implements AutoCloseable {
  /** Told of each change, on the instance's own thread. */
  public interface StatusListener {
    /**
     * The instance's status is another, or has another reason.
     *
     * @param reason one sentence; null while it serves and refuses nothing
     */
    void changed(InstanceStatus status, String reason);

    /** Another server of the database has left something to look at. */
    default void news() {}
  }

  /** Open databases, and who drops what nobody reaches there. */
  private record Open(Databases databases, DropPoller reclaimer) {
    void abort(String reason) {
      databases.data().abort(reason);
      databases.catalog().abort(reason);
    }

    /** Tables that somebody keeps from being dropped. */
    Set<TableId> held() {
      return reclaimer.state().deferred().stream()
          .map(DeferredDrop::table)
          .collect(Collectors.toSet());
    }

    /** Why the databases answer but refuse writes, in a sentence; null if they do not. */
    String refusal() {
      String remedy = databases.data().recentWriteFailure();
      if (remedy == null) {
        remedy = databases.catalog().recentWriteFailure();
      }
      return remedy == null ? null : "The database refuses writes: " + remedy + ".";
    }

    /** Why calls fail, if they do; null while they can go through. May take some seconds. */
    DatabaseException outage() {
      DatabaseException outage = databases.data().checkOutage();
      return outage != null || databases.isShared() ? outage : databases.catalog().checkOutage();
    }
  }

  private static final Logger LOG = LoggerFactory.getLogger(PostgresInstance.class);
  private static final Duration FIRST_PAUSE = Duration.ofMillis(250);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(5);

  /** How often it is looked whether the database is there, and what its other servers tell. */
  private static final Duration LOOK = Duration.ofSeconds(1);

  private static final Duration CLOSE_BOUND = Duration.ofSeconds(10);

  private final Settings settings;
  private final StepListener steps;
  private final StatusListener listener;
  private final PostgresStorage storage;
  private final SnapshotEngine snapshots;
  private final CoordinationStore coordination;
  private final Thread thread;
  private final DropPoller poller;
  private final Semaphore closed = new Semaphore(0);
  private volatile Open open;
  private volatile boolean closing;
  private volatile boolean aborted;
  private volatile String reason = "it is connecting";

  private PostgresInstance(Settings settings, StatusListener listener, StepListener steps) {
    this.settings = settings;
    this.steps = steps;
    this.listener = listener;
    Permits permits = new Permits(settings.instance(), settings.permits(), "permit");
    poller = new DropPoller(settings.instance(), steps.dropRetryInterval());
    storage =
        new PostgresStorage(
            () -> current().databases(),
            permits,
            settings.controlPlaneDelay(),
            poller,
            this::abort);
    snapshots =
        new PostgresSnapshots(
            settings.instance(), () -> current().databases(), permits, poller::wake, steps);
    coordination = new PostgresCoordination(() -> current().databases());
    thread = new Thread(this::run, "stillpoint-postgres-" + settings.instance());
    thread.setDaemon(true);
  }

  /** Starts an instance; it serves, or says why not, soon after. */
  public static PostgresInstance start(Settings settings, StatusListener listener) {
    return start(settings, listener, StepListener.NONE);
  }

  /** The same, with steps of its own; tests put their pauses there. */
  public static PostgresInstance start(
      Settings settings, StatusListener listener, StepListener steps) {
    PostgresInstance instance = new PostgresInstance(settings, listener, steps);
    instance.thread.start();
    return instance;
  }

  public StorageEngine storage() {
    return storage;
  }

  public SnapshotEngine snapshots() {
    return snapshots;
  }

  public CoordinationStore coordination() {
    return coordination;
  }

  private Open current() {
    Open now = open;
    if (now == null || aborted) {
      throw new TransientException(
          "Instance '" + settings.instance() + "' does not serve: " + reason);
    }
    return now;
  }

  /** What drops relations in the background. */
  public DropPoller poller() {
    return poller;
  }

  private void abort() {
    aborted = true;
    reason = "it left service";
    Open now = open;
    if (now != null) {
      now.abort(reason);
    }
  }

  private void run() {
    Duration pause = FIRST_PAUSE;
    while (!closing) {
      try {
        serve();
        return;
      } catch (DatabaseException e) {
        report(
            e.isUnavailable() ? InstanceStatus.CONNECTING : InstanceStatus.FAILED, e.getMessage());
      } catch (StorageException e) {
        report(InstanceStatus.FAILED, e.getMessage());
      } catch (RuntimeException | LinkageError e) {
        LOG.error("Instance {} cannot be opened", settings.instance(), e);
        report(
            InstanceStatus.FAILED,
            "The "
                + settings.address().location()
                + " cannot be used ("
                + e
                + "): the log has the details.");
      }
      rest(pause);
      Duration longer = pause.multipliedBy(2);
      pause = longer.compareTo(LONGEST_PAUSE) < 0 ? longer : LONGEST_PAUSE;
    }
  }

  /** Opens the database and serves from it until the instance is closed. */
  private void serve() throws DatabaseException {
    EpochMark mark = settings.epochMark() == null ? null : new EpochMark(settings.epochMark());
    if (settings.catalog() == null) {
      try (Database database =
          Database.open(settings.instance(), settings.address(), settings.connections(), mark)) {
        DatabasePairing.requireUnpaired(database, settings.address().location());
        serve(new Databases(database, database, steps::beforeDrop));
      }
    } else {
      try (Database catalog =
              Database.open(
                  settings.instance(), settings.catalog(), settings.catalogConnections(), mark);
          Database data =
              Database.open(
                  settings.instance(), settings.address(), settings.connections(), null)) {
        DatabasePairing.pairOrVerify(
            catalog, settings.catalog().location(), data, settings.address().location());
        serve(new Databases(catalog, data, steps::beforeDrop));
      }
    }
  }

  private void serve(Databases databases) {
    Open opened = new Open(databases, poller);
    open = opened;
    if (aborted) {
      opened.abort(reason);
    }
    poller.start(databases.layout());
    try {
      report(InstanceStatus.SERVING, null);
      watch(opened);
    } finally {
      poller.stop();
      open = null;
    }
  }

  /**
   * Tells of outages, and other servers' news, until the instance is closed; calls may be tried
   * during an outage.
   */
  private void watch(Open opened) {
    boolean away = false;
    String refusal = null;
    Set<TableId> told = Set.of();
    rest(LOOK);
    while (!closing) {
      Set<TableId> held = opened.held();
      if (!told.containsAll(held)) {
        // Whoever of the servers lives when they are let go drops them within its next looks.
        opened.databases().catalog().membership().notifyOthers();
      }
      told = held;
      DatabaseException outage = opened.outage();
      if (outage != null) {
        report(
            outage.isUnavailable() ? InstanceStatus.CONNECTING : InstanceStatus.FAILED,
            outage.getMessage());
      } else {
        String now = opened.refusal();
        if (away || !Objects.equals(now, refusal)) {
          report(InstanceStatus.SERVING, now);
        }
        refusal = now;
      }
      away = outage != null;
      if (opened.databases().catalog().membership().pollNotification()) {
        opened.reclaimer().wake(WakeReason.OTHER_SERVER);
        listener.news();
      }
      rest(LOOK);
    }
  }

  private void report(InstanceStatus status, String why) {
    if (closing) {
      return;
    }
    if (why == null) {
      reason = "";
      LOG.info("Instance {} serves the {}", settings.instance(), settings.place());
    } else if (!why.equals(reason)) {
      reason = why;
      LOG.warn("Instance {} is {}: {}", settings.instance(), status, why);
    }
    listener.changed(status, why);
  }

  /** Waits until the instance is closed, at most for a while. */
  private void rest(Duration most) {
    try {
      if (closed.tryAcquire(most.toMillis(), TimeUnit.MILLISECONDS)) {
        closing = true;
      }
    } catch (InterruptedException e) {
      closing = true;
    }
  }

  /** Leaves service: every call returns, every connection is closed. */
  @Override
  public void close() {
    closing = true;
    abort();
    storage.close();
    closed.release();
    try {
      thread.join(CLOSE_BOUND.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (thread.isAlive()) {
      LOG.error(
          "Instance {} did not close within {} s", settings.instance(), CLOSE_BOUND.toSeconds());
    }
  }
}
