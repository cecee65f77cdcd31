package io.stillpoint.sqlite.storage;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.sqlite.database.Connection;
import io.stillpoint.sqlite.database.Database;
import io.stillpoint.support.concurrent.Threads;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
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
        wakeups.acquire();
        wakeups.drainPermits();
        if (!stopped && !delay.isZero()) {
          awaitDelay();
        }
        while (!stopped && step()) {
          // Each step is a short transaction, so other writes can interleave.
        }
      } catch (InterruptedException e) {
        return;
      } catch (StorageException e) {
        if (!stopped) {
          LOG.warn(
              "Instance {}: reclaiming deleted data failed and will be retried: {}",
              instance,
              e.getMessage());
          wakeups.release();
          pauseAfterFailure();
        }
      }
    }
  }

  private void awaitDelay() throws InterruptedException {
    long end = System.nanoTime() + delay.toNanos();
    while (!stopped && System.nanoTime() - end < 0) {
      wakeups.tryAcquire(end - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
  }

  private void pauseAfterFailure() {
    try {
      wakeups.tryAcquire(2, 1, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      stopped = true;
    }
  }

  /** Reclaims one batch. Returns whether more work may remain. */
  private boolean step() {
    return database.write(this::reclaimBatch, Deadline.after(TIMEOUT));
  }

  private Boolean reclaimBatch(Connection connection) throws SQLException {
    String relation;
    long tableNumber;
    try (ResultSet rows =
        connection.prepare("SELECT relation, table_number FROM reclaim LIMIT 1").executeQuery()) {
      if (!rows.next()) {
        return false;
      }
      relation = rows.getString(1);
      tableNumber = rows.getLong(2);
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
      removeIfLast(connection, tableNumber);
    }
    return true;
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
