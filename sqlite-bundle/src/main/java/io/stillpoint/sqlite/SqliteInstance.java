package io.stillpoint.sqlite;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.backend.OnlineCopy;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.sqlite.coordination.SqliteCoordination;
import io.stillpoint.sqlite.database.Database;
import io.stillpoint.sqlite.database.DatabaseException;
import io.stillpoint.sqlite.database.DatabaseFile;
import io.stillpoint.sqlite.snapshot.SnapshotParts;
import io.stillpoint.sqlite.snapshot.SqliteCopies;
import io.stillpoint.sqlite.snapshot.SqliteSnapshots;
import io.stillpoint.sqlite.storage.SqliteStorage;
import io.stillpoint.support.concurrent.Backoff;
import io.stillpoint.support.concurrent.Permits;
import io.stillpoint.support.lifecycle.DelegatingStorage;
import io.stillpoint.support.lifecycle.ReconnectingInstance;
import io.stillpoint.support.lifecycle.StatusListener;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One configured instance: owns the file, opens the database on a thread of its own, and opens it
 * again after an error that closed it (OPS-9). Its services can be called from the start; until it
 * serves, calls are transient.
 */
public final class SqliteInstance extends ReconnectingInstance<SqliteInstance.Session> {

  private static final Logger LOG = LoggerFactory.getLogger(SqliteInstance.class);
  private static final Backoff BACKOFF =
      new Backoff(Duration.ofMillis(250), Duration.ofSeconds(30));

  private static final Duration CLOSE_BOUND = Duration.ofSeconds(5);

  /** An open database, and the storage on it. */
  record Session(Database database, SqliteStorage storage) {}

  private final Settings settings;

  private final StorageEngine storage;
  private final CoordinationStore coordination;
  private final Permits slots;
  private final SnapshotEngine snapshots;
  private final OnlineCopy copies;

  /** Null for an in-memory database. */
  private final DatabaseFile file;

  private boolean failedPermanently;

  /** What a lost file held is being saved, and ends with this process if that is not awaited. */
  private volatile boolean rescuing;

  /** Why the open database failed; null while it is healthy. */
  private volatile String failure;

  private SqliteInstance(Settings settings, StatusListener listener, SnapshotParts parts) {
    super(settings, listener, BACKOFF);
    this.settings = settings;
    file = settings.inMemory() ? null : new DatabaseFile(settings.path());
    slots = new Permits(settings.instance(), settings.permits(), "slot");
    storage =
        new DelegatingStorage(
            () -> requireSession().storage(),
            () -> SqliteStorage.limits(slots),
            /* commitMayBlock= */ false,
            this::abort);
    snapshots =
        new SqliteSnapshots(settings.instance(), () -> requireSession().database(), slots, parts);
    copies =
        settings.inMemory()
            ? null
            : new SqliteCopies(settings.instance(), () -> requireSession().database(), slots);
    coordination = new SqliteCoordination(() -> requireSession().database());
  }

  /** Starts an instance; it serves, or says why not, soon after. */
  public static SqliteInstance start(Settings settings, StatusListener listener) {
    return start(settings, listener, SnapshotParts.standard());
  }

  /** The same, with parts of its own; tests put their pauses there. */
  public static SqliteInstance start(
      Settings settings, StatusListener listener, SnapshotParts parts) {
    SqliteInstance instance = new SqliteInstance(settings, listener, parts);
    instance.startThread("sqlite");
    return instance;
  }

  @Override
  public StorageEngine storage() {
    return storage;
  }

  @Override
  public CoordinationStore coordination() {
    return coordination;
  }

  @Override
  public SnapshotEngine snapshots() {
    return snapshots;
  }

  @Override
  public OnlineCopy copies() {
    return copies;
  }

  @Override
  protected void abortSession(Session open, String reason) {
    open.storage().abort();
  }

  @Override
  protected void runSession() {
    failedPermanently = false;
    try {
      serve();
    } catch (DatabaseException e) {
      report(InstanceStatus.FAILED, e.getMessage());
      failedPermanently = e.isLasting();
    }
  }

  @Override
  protected boolean shouldReconnect() {
    // A failed in-memory database has lost its data. Opening an empty one would hide the loss.
    return !failedPermanently && !settings.inMemory();
  }

  @Override
  protected void releaseResources() {
    if (file != null) {
      file.close();
    }
  }

  /** Opens, serves until the instance is closed or the database fails, and ends the database. */
  private void serve() throws DatabaseException {
    failure = null;
    Database database =
        Database.open(
            settings.instance(),
            file == null ? null : file.own(),
            settings.readers(),
            this::failed);
    try {
      SqliteStorage opened =
          SqliteStorage.start(settings.instance(), database, slots, settings.controlPlaneDelay());
      setSession(new Session(database, opened));
      report(InstanceStatus.SERVING, null);
      while (!isClosing() && failure == null) {
        awaitWakeup(null);
      }
      opened.stop();
    } finally {
      setSession(null);
      if (!database.end(failure == null ? STOPPED : failure)) {
        LOG.warn(
            "Instance {}: a call has not come back; {} is given up when it has",
            settings.instance(),
            settings.location());
        if (failure != null) {
          reportEnding(failure);
        }
      }
      database.close(this::rescueBegins);
      rescuing = false;
    }
    if (database.loss() != null) {
      throw new DatabaseException(database.loss(), true, null);
    }
    if (failure != null) {
      report(InstanceStatus.FAILED, failure);
    }
  }

  private void rescueBegins(String sentence) {
    if (!rescuing) {
      rescuing = true;
      reportEnding(sentence);
    }
  }

  /** While handles are open, which are closed whatever becomes of the report. */
  private void reportEnding(String sentence) {
    try {
      report(InstanceStatus.FAILED, sentence);
    } catch (RuntimeException e) {
      LOG.error("Instance {}: nobody was told: {}", settings.instance(), sentence, e);
    }
  }

  private void failed(String sentence) {
    if (failure == null) {
      failure = sentence;
      wakeUp(sentence);
    }
  }

  /**
   * Leaves service: every call returns, every native handle is closed, the file is given up. Takes
   * some seconds at most: what a slow disk still holds is closed and given up later. But it waits
   * for as long as what a lost file held is being saved.
   */
  @Override
  public void close() {
    close(CLOSE_BOUND);
  }

  /** The same with another bound, which is above zero. */
  void close(Duration bound) {
    beginClose();
    awaitClosed(bound);
    if (rescuing) {
      LOG.warn("Instance {} will close once its data is saved", settings.instance());
      awaitClosed(null);
    }
  }
}
