package io.stillpoint.mongodb;

import com.mongodb.MongoException;
import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.UnsupportedException;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Gauge;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.mongodb.database.CallExecutor;
import io.stillpoint.mongodb.database.Database;
import io.stillpoint.mongodb.database.DatabaseMonitor;
import io.stillpoint.mongodb.database.StepListener;
import io.stillpoint.mongodb.snapshot.MongoSnapshots;
import io.stillpoint.mongodb.storage.MongoStorage;
import io.stillpoint.support.concurrent.Permits;
import io.stillpoint.support.drop.DropPoller;
import io.stillpoint.support.lifecycle.DelegatingStorage;
import io.stillpoint.support.lifecycle.RemoteInstance;
import io.stillpoint.support.lifecycle.StatusListener;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs one configured MongoDB instance. A background thread connects, retrying until it succeeds,
 * and then monitors the replica set or sharded cluster. The driver follows elections and recovers
 * from short outages itself, so the thread only reports them.
 */
public final class MongoInstance extends RemoteInstance<MongoInstance.Session> {
  /**
   * A service property of type Long: the milliseconds for which MongoDB keeps a snapshot readable.
   * Absent if the user may not read that server parameter.
   */
  public static final String SNAPSHOT_LIFETIME = "stillpoint.snapshotLifetime";

  /**
   * A transaction of 100 items, each with 25 index entries to replace and its swap and token
   * entries.
   */
  private static final int MAX_BATCH_ENTRIES = 100 * (2 + 2 * 25) + 2 * 100;

  /** Each {@code alter} of a swap's write pause is a two-phase commit on all shards. */
  private static final long SHARDED_PAUSE_MILLIS = 1_000;

  /** The services that live as long as one client. */
  public record Session(MongoStorage storage, MongoSnapshots snapshots) {}

  private final Settings settings;
  private final StepListener steps;
  private final Permits permits;
  private final DropPoller poller;
  private final StorageEngine storage =
      new DelegatingStorage(() -> requireSession().storage(), this::limits, this::abort);
  private final SnapshotEngine snapshots = this::openSnapshot;

  /** The calls of the latest client, so that {@link #close} can interrupt a connection attempt. */
  private volatile @Nullable CallExecutor calls;

  private volatile boolean sharded;
  private volatile @Nullable String unsupportedReason;
  private volatile Optional<Duration> snapshotLifetime = Optional.empty();

  private MongoInstance(Settings settings, StatusListener listener, StepListener steps) {
    super(settings, listener);
    this.settings = settings;
    this.steps = steps;
    permits = new Permits(settings.instance(), settings.permits(), "permit");
    poller = new DropPoller(settings.instance(), POLL_INTERVAL);
  }

  /**
   * Starts an instance without blocking. The listener receives its status. The caller must close
   * it.
   */
  public static MongoInstance start(
      Settings settings, StatusListener listener, StepListener steps) {
    MongoInstance instance = new MongoInstance(settings, listener, steps);
    instance.startThread("mongodb");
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
  public Map<String, ?> serviceProperties() {
    Map<String, Object> properties = new HashMap<>(super.serviceProperties());
    snapshotLifetime.ifPresent(lifetime -> properties.put(SNAPSHOT_LIFETIME, lifetime.toMillis()));
    if (sharded) {
      properties.put(BackendProperties.PAUSE_BUDGET, SHARDED_PAUSE_MILLIS);
    }
    return properties;
  }

  private Limits limits() {
    int free = permits.free();
    return new Limits(
        MAX_BATCH_ENTRIES,
        (long) settings.maxBatchMegabytes() << 20,
        permits.total(),
        free,
        settings.slots(),
        settings.slots());
  }

  private TableSnapshot openSnapshot(String account, String table, Deadline deadline) {
    String unsupported = unsupportedReason;
    if (unsupported != null) {
      throw new UnsupportedException(unsupported);
    }
    return requireSession().snapshots().openTableSnapshot(account, table, deadline);
  }

  @Override
  protected void runSession() {
    try (Database database = new Database(settings.instance(), settings.address(), steps)) {
      calls = database.calls();
      if (!isClosing()) {
        connect(database);
      }
    } catch (IOException | MongoException e) {
      report(
          InstanceStatus.FAILED,
          "Cannot connect to " + settings.location() + ": " + e.getMessage() + ".");
    }
  }

  private void connect(Database database) {
    DatabaseMonitor monitor = new DatabaseMonitor(database, settings.address());
    try {
      snapshotLifetime = monitor.initialize(creationRefusal());
      unsupportedReason = null;
      sharded = database.isSharded();
      serve(database, monitor);
    } catch (StorageException e) {
      unsupportedReason = e instanceof UnsupportedException ? e.getMessage() : null;
      report(
          DatabaseMonitor.isOutage(e) ? InstanceStatus.CONNECTING : InstanceStatus.FAILED,
          monitor.explain(e));
    }
  }

  private void serve(Database database, DatabaseMonitor monitor) {
    List<Gauge> gauges =
        snapshotLifetime
            .map(lifetime ->
                new Gauge("snapshot_lifetime_ms", lifetime.toMillis(), "Snapshot lifetime"))
            .stream()
            .toList();
    Session session =
        new Session(
            new MongoStorage(
                settings.instance(),
                database,
                this::limits,
                settings.controlPlaneDelay(),
                poller,
                gauges,
                monitor::warnings),
            new MongoSnapshots(database, permits, steps));
    setSession(session);
    poller.start(session.storage().dropQueue());
    try {
      report(InstanceStatus.SERVING, null);
      reportOutages(monitor::poll, DatabaseMonitor::isOutage, monitor::explain);
    } finally {
      poller.stop();
      setSession(null);
      session.storage().stop();
      session.snapshots().abort("the instance disconnected from MongoDB");
    }
  }

  @Override
  protected void abortSession(Session open, String reason) {
    beginClose();
    poller.stop();
    open.snapshots().abort(reason);
    open.storage().abort();
  }

  @Override
  protected void onClose() {
    if (calls != null) {
      calls.abort(STOPPED);
    }
  }
}
