package io.stillpoint.cassandra.commit;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.cassandra.cql.Database;
import io.stillpoint.cassandra.layout.RowKey;
import io.stillpoint.cassandra.layout.StoredRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the locks of one attempt to commit a batch, or a group of batches as if they were one.
 * Closing it releases them unless it may have committed. Not thread-safe.
 */
final class Attempt implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Attempt.class);

  /** The time after the deadline in which an attempt may still finish or release its locks. */
  private static final Duration GRACE_PERIOD = Duration.ofMillis(500);

  private final Database database;
  private final Finisher finisher;
  private final BatchId batch;
  private final List<Intent> intents;
  private final Deadline deadline;
  private final Deadline lastDeadline;

  /** The lock sets that may be locked. */
  private final List<LockSet> held = new ArrayList<>();

  private boolean mayHaveCommitted;

  Attempt(Finisher finisher, BatchId batch, List<Intent> intents, Deadline deadline) {
    this.database = finisher.database();
    this.finisher = finisher;
    this.batch = batch;
    this.intents = intents;
    this.deadline = deadline;
    lastDeadline = withGracePeriod(deadline);
  }

  static Deadline withGracePeriod(Deadline deadline) {
    return new Deadline(deadline.nanoTime() + GRACE_PERIOD.toNanos());
  }

  /** Tries to lock all rows concurrently, and returns false if another batch holds one. */
  boolean tryLock() {
    held.addAll(LockSet.of(batch, intents));
    return !held.removeAll(LockSet.execute(database, held, LockSet::lockRequest, deadline));
  }

  /** Locks the rows in order, so that waiting for other batches cannot deadlock. */
  void lock(LockResolver resolver) {
    for (LockSet lockSet : LockSet.of(batch, intents)) {
      held.add(lockSet);
      // Only a refused request is repeated. One that timed out could arrive after the batch has
      // finished.
      while (!database.execute(lockSet.lockRequest(), deadline).wasApplied()) {
        StoredRow.readAll(database, lockSet.rows(), true, deadline)
            .values()
            .forEach(row -> resolver.awaitUnlocked(row, deadline));
      }
    }
  }

  /**
   * Reads the wanted rows and those with derived writes. Returns empty if another server has
   * released a lock.
   */
  Optional<Map<RowKey, StoredRow>> read(Set<RowKey> wanted) {
    List<RowKey> keys =
        intents.stream()
            .filter(intent -> wanted.contains(intent.row()) || !intent.derived().isEmpty())
            .map(Intent::row)
            .toList();
    Bytes lock = batch.encode();
    return Optional.of(StoredRow.readAll(database, keys, true, deadline))
        .filter(rows -> rows.values().stream().allMatch(row -> lock.equals(row.lock())));
  }

  /**
   * Decides, applies and publishes some of the intents. It first releases the other rows, so that a
   * lock of a committed attempt always stands for a committed intent.
   *
   * @param accepted sorted by row
   * @param locked the result of {@link #read}
   * @return false if this attempt has not committed and never will
   */
  boolean commit(Decider decider, List<Intent> accepted, Map<RowKey, StoredRow> locked) {
    List<RowKey> rows = accepted.stream().map(Intent::row).toList();
    Set<RowKey> kept = Set.copyOf(rows);
    finisher.release(
        batch,
        intents.stream().map(Intent::row).filter(row -> !kept.contains(row)).toList(),
        deadline);
    mayHaveCommitted = true;
    if (!decider.decide(batch, rows, deadline, lastDeadline)) {
      mayHaveCommitted = false;
      return false;
    }
    try {
      finisher.finish(batch, accepted, locked, lastDeadline);
    } catch (StorageException e) {
      // Success would promise that index reads see the write.
      throw new OutcomeUnknownException(
          "The write was committed but may not be visible yet. " + e.getMessage(), e);
    }
    decider.finished(batch);
    return true;
  }

  @Override
  public void close() {
    if (mayHaveCommitted) {
      return;
    }
    try {
      finisher.release(
          batch, held.stream().flatMap(lockSet -> lockSet.rows().stream()).toList(), lastDeadline);
    } catch (TransientException e) {
      LOG.debug("Left the locks of {} for the next writer to release: {}", batch, e.getMessage());
    }
  }
}
