package io.stillpoint.postgres;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.coordination.CoordinationStore;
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
import io.stillpoint.support.concurrent.Backoff;
import io.stillpoint.support.concurrent.Permits;
import io.stillpoint.support.coordination.EpochMark;
import io.stillpoint.support.drop.DropPoller;
import io.stillpoint.support.drop.WakeReason;
import io.stillpoint.support.lifecycle.ReconnectingInstance;
import io.stillpoint.support.lifecycle.StatusListener;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * One configured instance: reaches its database on a thread of its own, again and again until it
 * does, and serves from it until it is closed. Its services can be called from the start; until it
 * serves, calls are transient. An outage later on is the pool's to mend; it is told as a status for
 * as long as it lasts.
 */
public final class PostgresInstance extends ReconnectingInstance<PostgresInstance.Open> {

  /** Open databases, and who drops what nobody reaches there. */
  record Open(Databases databases, DropPoller reclaimer) {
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

  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(5));

  /** How often it is looked whether the database is there, and what its other servers tell. */
  private static final Duration LOOK = Duration.ofSeconds(1);

  private static final Duration CLOSE_BOUND = Duration.ofSeconds(10);

  private final Settings settings;
  private final StepListener steps;
  private final StatusListener listener;
  private final PostgresStorage storage;
  private final SnapshotEngine snapshots;
  private final CoordinationStore coordination;

  private final DropPoller poller;

  private PostgresInstance(Settings settings, StatusListener listener, StepListener steps) {
    super(settings, listener, BACKOFF);
    this.settings = settings;
    this.steps = steps;
    this.listener = listener;
    Permits permits = new Permits(settings.instance(), settings.permits(), "permit");
    poller = new DropPoller(settings.instance(), steps.dropRetryInterval());
    storage =
        new PostgresStorage(
            () -> requireSession().databases(),
            permits,
            settings.controlPlaneDelay(),
            poller,
            this::abort);
    snapshots =
        new PostgresSnapshots(
            settings.instance(), () -> requireSession().databases(), permits, poller::wake, steps);
    coordination = new PostgresCoordination(() -> requireSession().databases());
  }

  /** Starts an instance; it serves, or says why not, soon after. */
  public static PostgresInstance start(Settings settings, StatusListener listener) {
    return start(settings, listener, StepListener.NONE);
  }

  /** The same, with steps of its own; tests put their pauses there. */
  public static PostgresInstance start(
      Settings settings, StatusListener listener, StepListener steps) {
    PostgresInstance instance = new PostgresInstance(settings, listener, steps);
    instance.startThread("postgres");
    return instance;
  }

  @Override
  public StorageEngine storage() {
    return storage;
  }

  @Override
  public SnapshotEngine snapshots() {
    return snapshots;
  }

  @Override
  public CoordinationStore coordination() {
    return coordination;
  }

  /** What drops relations in the background. */
  public DropPoller poller() {
    return poller;
  }

  @Override
  protected void abortSession(Open open, String reason) {
    open.abort(reason);
  }

  @Override
  protected void runSession() {
    try {
      serve();
    } catch (DatabaseException e) {
      report(e.isUnavailable() ? InstanceStatus.CONNECTING : InstanceStatus.FAILED, e.getMessage());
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
    setSession(opened);
    poller.start(databases.layout());
    try {
      report(InstanceStatus.SERVING, null);
      watch(opened);
    } finally {
      poller.stop();
      setSession(null);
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
    awaitWakeup(LOOK);
    while (!isClosing()) {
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
        listener.coordinationChanged();
      }
      awaitWakeup(LOOK);
    }
  }

  /** Ignores the connection errors that closing the instance causes. */
  @Override
  protected void report(InstanceStatus status, String reason) {
    if (!isClosing()) {
      super.report(status, reason);
    }
  }

  /** Leaves service: every call returns, every connection is closed. */
  @Override
  public void close() {
    beginClose();
    abort();
    storage.close();
    awaitClosed(CLOSE_BOUND);
  }
}
