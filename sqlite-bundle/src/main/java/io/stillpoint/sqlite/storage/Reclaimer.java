package io.stillpoint.sqlite.storage;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.sqlite.database.Connection;
import io.stillpoint.sqlite.database.Database;
import io.stillpoint.support.concurrent.Threads;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reclaims the relations of deleted tables and indexes in the background. It empties each in
 * batches that hold the write lock for a few milliseconds, then drops it. A DELETING table's
 * catalog row is removed with its last relation. The work list is stored in the database and
 * survives a restart.
 */
final class Reclaimer {
  private static final Logger LOG = LoggerFactory.getLogger(Reclaimer.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final String instance;
  private final Database database;
  private final Catalog catalog;
  private final Duration delay;
  private final Semaphore wakeups = new Semaphore(0);
  private final Thread thread;
  private final AdaptiveBatchSize batchSize = new AdaptiveBatchSize();
  private volatile boolean stopped;

  /** When each listed relation is due, earliest first. Only the reclaimer's thread uses this. */
  private final Map<String, Deadline> dueTimes = new LinkedHashMap<>();

  /**
   * Creates a reclaimer without starting it.
   *
   * @param delay the minimum time that a table stays DELETING
   */
  Reclaimer(String instance, Database database, Catalog catalog, Duration delay) {
    this.instance = instance;
    this.database = database;
    this.catalog = catalog;
    this.delay = delay;
    thread = Threads.create("stillpoint-sqlite-reclaimer-" + instance, this::run);
  }

  void start() {
    wakeups.release();
    thread.start();
  }

  /** Signals that there is new work. */
  void wake() {
    wakeups.release();
  }

  void stop() {
    stopped = true;
    wakeups.release();
  }

  private void run() {
    while (!stopped) {
      try {
        if (awaitWakeup()) {
          listRelations();
        } else {
          reclaimEarliest();
        }
      } catch (InterruptedException e) {
        return;
      } catch (StorageException e) {
        if (!stopped) {
          LOG.warn(
              "Instance {}: reclaiming deleted data failed and will be retried: {}",
              instance,
              e.getMessage());
          pauseAfterFailure();
          // The pause may have consumed a wakeup, and the failed step may have been a listing.
          wake();
        }
      }
    }
  }

  /** Waits for a wakeup, and returns false if a relation becomes due first. */
  private boolean awaitWakeup() throws InterruptedException {
    long nanos =
        dueTimes.values().stream().findFirst().map(Deadline::remainingNanos).orElse(Long.MAX_VALUE);
    return wakeups.tryAcquire(nanos, TimeUnit.NANOSECONDS);
  }

  /** Starts the delay of each new relation, so that none shares an earlier one's. */
  private void listRelations() {
    wakeups.drainPermits();
    if (stopped) {
      return;
    }
    List<String> relations =
        database.write(
            c -> c.list("SELECT relation FROM reclaim", row -> row.getString(1)),
            Deadline.after(TIMEOUT));
    relations.forEach(relation -> dueTimes.putIfAbsent(relation, Deadline.after(delay)));
  }

  private void pauseAfterFailure() {
    try {
      wakeups.tryAcquire(1, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      stopped = true;
    }
  }

  /** Reclaims one batch. It is a short transaction, so other writes can interleave. */
  private void reclaimEarliest() {
    String relation = dueTimes.keySet().iterator().next();
    if (database.write(c -> reclaimBatch(c, relation), Deadline.after(TIMEOUT))) {
      dueTimes.remove(relation);
    }
  }

  /** Returns whether the relation is gone. */
  private boolean reclaimBatch(Connection connection, String relation) throws SQLException {
    Optional<Long> tableNumber =
        connection.find(
            "SELECT table_number FROM reclaim WHERE relation = ?", row -> row.getLong(1), relation);
    if (tableNumber.isEmpty()) {
      // An earlier batch, whose outcome was unknown, has dropped it.
      return true;
    }
    String delete =
        "DELETE FROM %1$s WHERE rowid IN (SELECT rowid FROM %1$s LIMIT ?)".formatted(relation);
    long start = System.nanoTime();
    int deleted = connection.update(delete, batchSize.rows());
    batchSize.recordDuration(System.nanoTime() - start);
    if (deleted == 0) {
      connection.changeSchema("DROP TABLE " + relation);
      new SegmentIndex(relation).drop(connection);
      batchSize.reset();
      connection.update("DELETE FROM reclaim WHERE relation = ?", relation);
      removeIfLast(connection, tableNumber.get());
    }
    return deleted == 0;
  }

  private void removeIfLast(Connection connection, long tableNumber) throws SQLException {
    if (connection.exists("SELECT 1 FROM reclaim WHERE table_number = ? LIMIT 1", tableNumber)) {
      return;
    }
    for (TableRow row : catalog.committed().values()) {
      if (row.number() == tableNumber && row.table().state() == TableState.DELETING) {
        catalog.remove(connection, row);
      }
    }
  }
}
