package io.stillpoint.postgres;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.backend.Objection;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.DeferredDrop;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.postgres.catalog.Databases;
import io.stillpoint.postgres.coordination.PostgresCoordination;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.DatabaseException;
import io.stillpoint.postgres.database.DatabasePairing;
import io.stillpoint.postgres.database.DatabaseSetup;
import io.stillpoint.postgres.database.OutdatedSchemaException;
import io.stillpoint.postgres.database.PrimaryMark;
import io.stillpoint.postgres.snapshot.PostgresSnapshots;
import io.stillpoint.postgres.snapshot.StepListener;
import io.stillpoint.postgres.storage.PostgresStorage;
import io.stillpoint.support.concurrent.Permits;
import io.stillpoint.support.config.Note;
import io.stillpoint.support.coordination.EpochMark;
import io.stillpoint.support.drop.DropPoller;
import io.stillpoint.support.drop.WakeReason;
import io.stillpoint.support.lifecycle.CreationRefusal;
import io.stillpoint.support.lifecycle.RemoteInstance;
import io.stillpoint.support.lifecycle.StatusListener;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * Runs one configured PostgreSQL instance. A background thread connects, retrying until it
 * succeeds, and then monitors the databases. Until then, calls to the services fail with a
 * transient error. The connection pools recover from later outages themselves, so the thread only
 * reports them.
 */
public final class PostgresInstance extends RemoteInstance<Databases> {

  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(5);

  /**
   * The number of checks after which a missing schema is recreated. The delay lets a restore that
   * follows CREATE DATABASE create the schema first.
   */
  private static final int MAX_CHECKS_WITHOUT_SCHEMA = 5;

  private final Settings settings;
  private final StepListener steps;
  private final StatusListener listener;
  private final PrimaryMark dataPrimary;
  private final PrimaryMark catalogPrimary;
  private final PostgresStorage storage;
  private final SnapshotEngine snapshots;
  private final CoordinationStore coordination;

  private final DropPoller poller;

  private PostgresInstance(Settings settings, StatusListener listener, StepListener steps) {
    super(settings, listener);
    this.settings = settings;
    this.steps = steps;
    this.listener = listener;
    Note confirmation = listener.sharedNote("postgres.confirmed");
    dataPrimary = new PrimaryMark(listener.note("primary"), confirmation, !listener.isTrial());
    catalogPrimary =
        new PrimaryMark(listener.note("primary.catalog"), confirmation, !listener.isTrial());
    Permits permits = new Permits(settings.instance(), settings.permits(), "permit");
    poller = new DropPoller(settings.instance(), steps.dropRetryInterval());
    storage =
        new PostgresStorage(
            settings.instance(),
            this::requireSession,
            settings.connections(),
            permits,
            settings.slots(),
            settings.controlPlaneDelay(),
            poller,
            this::abort);
    snapshots =
        new PostgresSnapshots(
            settings.instance(), this::requireSession, permits, poller::wake, steps);
    coordination = new PostgresCoordination(this::requireSession);
  }

  /**
   * Starts an instance without blocking. The listener receives its status. The caller must close
   * it.
   */
  public static PostgresInstance start(Settings settings, StatusListener listener) {
    return start(settings, listener, StepListener.NONE);
  }

  /** Starts an instance with a step listener, for tests. */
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

  /** Returns the poller that completes this instance's deferred drops. */
  public DropPoller poller() {
    return poller;
  }

  @Override
  protected void abortSession(Databases databases, String reason) {
    databases.data().abort(reason);
    databases.catalog().abort(reason);
  }

  @Override
  protected Optional<Objection> objection() {
    return dataPrimary.objection().or(catalogPrimary::objection);
  }

  @Override
  protected void runSession() {
    try {
      serve();
    } catch (DatabaseException e) {
      reportFailure(e);
    }
  }

  /** Opens the databases and serves from them until the instance is closed. */
  private void serve() throws DatabaseException {
    Optional<CreationRefusal> refusal = creationRefusal();
    if (refusal.isPresent()
        && !(DatabaseSetup.isInitialized(settings.instance(), settings.address(), dataPrimary)
            && (settings.catalog() == null
                || DatabaseSetup.isInitialized(
                    settings.instance(), settings.catalog(), catalogPrimary)))) {
      throw new DatabaseException(refusal.get().recordEmptyDatabase(), false, null);
    }
    EpochMark mark = settings.epochMark();
    if (settings.catalog() == null) {
      try (Database database =
          Database.open(
              settings.instance(),
              settings.address(),
              settings.connections(),
              mark,
              dataPrimary,
              this::upgradeRefusal)) {
        DatabasePairing.requireUnpaired(database, settings.address().location());
        serve(new Databases(database, database, steps::beforeDrop));
      }
    } else {
      // Opening the catalog writes to it, which must not happen if the other half is refused.
      DatabaseSetup.requireReadable(settings.instance(), settings.address(), dataPrimary);
      try (Database catalog =
              Database.open(
                  settings.instance(),
                  settings.catalog(),
                  settings.catalogConnections(),
                  mark,
                  catalogPrimary,
                  this::upgradeRefusal);
          Database data =
              Database.open(
                  settings.instance(),
                  settings.address(),
                  settings.connections(),
                  null,
                  dataPrimary,
                  this::upgradeRefusal)) {
        DatabasePairing.pairOrVerify(
            catalog, settings.catalog().location(), data, settings.address().location());
        serve(new Databases(catalog, data, steps::beforeDrop));
      }
    }
  }

  private void serve(Databases databases) {
    storage.rejoin(databases, Deadline.after(JOIN_TIMEOUT));
    setSession(databases);
    poller.start(databases.layout());
    try {
      report(InstanceStatus.SERVING, null);
      monitor(databases);
    } finally {
      poller.stop();
      setSession(null);
    }
  }

  /**
   * Reports outages and relays notifications until the instance is closed or must recreate or
   * upgrade its schema. Calls are still attempted during an outage.
   */
  private void monitor(Databases databases) {
    AtomicBoolean wasUnavailable = new AtomicBoolean();
    // The engine must learn of a failover even if no check has failed.
    Runnable reportSwitch =
        () -> {
          if (!wasUnavailable.getAndSet(true)) {
            report(
                InstanceStatus.CONNECTING,
                "The database has failed over, restarted or been restored.");
          }
        };
    databases.data().membership().beforeSwitch(reportSwitch);
    databases.catalog().membership().beforeSwitch(reportSwitch);
    int checksWithoutSchema = 0;
    String reportedRefusal = null;
    Set<TableId> announced = Set.of();
    awaitWakeup(POLL_INTERVAL);
    while (!isClosing() && checksWithoutSchema < MAX_CHECKS_WITHOUT_SCHEMA) {
      Set<TableId> deferred =
          poller.state().deferred().stream().map(DeferredDrop::table).collect(Collectors.toSet());
      if (!announced.containsAll(deferred)) {
        // Announce new deferred drops, so that the other servers complete them if this one stops.
        databases.catalog().membership().notifyOthers();
      }
      announced = deferred;
      DatabaseException outage = databases.checkOutage();
      if (outage != null) {
        reportFailure(outage);
        if (outage instanceof OutdatedSchemaException) {
          return;
        }
      } else {
        String refusal = databases.refusal().orElse(null);
        if (wasUnavailable.get() || !Objects.equals(refusal, reportedRefusal)) {
          report(InstanceStatus.SERVING, refusal);
        }
        reportedRefusal = refusal;
      }
      wasUnavailable.set(outage != null);
      checksWithoutSchema =
          outage != null && outage.isSchemaMissing() ? checksWithoutSchema + 1 : 0;
      if (databases.catalog().membership().pollNotification()) {
        poller.wake(WakeReason.OTHER_SERVER);
        listener.coordinationChanged();
      }
      awaitWakeup(POLL_INTERVAL);
    }
  }

  private void reportFailure(DatabaseException e) {
    report(e.isUnavailable() ? InstanceStatus.CONNECTING : InstanceStatus.FAILED, e.getMessage());
  }

  @Override
  protected void onClose() {
    storage.close();
  }
}
