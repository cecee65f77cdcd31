package io.stillpoint.cassandra.commit;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.cassandra.catalog.TablePool;
import io.stillpoint.cassandra.cql.Cql;
import io.stillpoint.cassandra.cql.CqlErrors;
import io.stillpoint.cassandra.cql.Database;
import io.stillpoint.cassandra.cql.Request;
import io.stillpoint.cassandra.layout.Partition;
import io.stillpoint.cassandra.layout.RowKey;
import io.stillpoint.cassandra.layout.StoredRow;
import io.stillpoint.support.concurrent.Lookups;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Applies and publishes committed batches, and releases the locks of aborted ones. Any number of
 * servers may do so at once. Thread-safe.
 *
 * <p>Each locked row stores an {@link Intent}: its pending change, and the writes that derive from
 * it, such as index entries. Publishing a row makes its change visible and unlocks it.
 */
record Finisher(Database database, TablePool pool) {
  private static final Cql READ_INTENT =
      Cql.plain("read intent", "SELECT " + StoredRow.COLUMNS + ", intent FROM %s" + RowKey.WHERE);
  private static final int INTENT_COLUMN = StoredRow.NEXT_COLUMN;

  /**
   * Finishes a committed batch. No row is published before all derived writes are applied.
   *
   * @param locked the locked state of at least the rows that have derived writes
   */
  void finish(
      BatchId batch, List<Intent> intents, Map<RowKey, StoredRow> locked, Deadline deadline) {
    apply(intents, locked, deadline);
    publish(batch, intents, deadline);
  }

  /** Finishes a committed batch from its stored intents. */
  void recover(BatchId batch, List<RowKey> rows, Deadline deadline) {
    try {
      finishStored(batch, rows, deadline);
    } catch (TransientException e) {
      if (!CqlErrors.isInvalid(e)) {
        throw e;
      }
      // A finished batch can stay listed after the CQL table of a deleted table was dropped.
      finishStored(
          batch,
          rows.stream()
              .filter(row -> !pool.isRetired(row.partition().cqlTable(), deadline))
              .toList(),
          deadline);
    }
  }

  private void finishStored(BatchId batch, List<RowKey> rows, Deadline deadline) {
    Iterator<AsyncResultSet> replies =
        database
            .executeAll(rows.stream().map(row -> row.bind(READ_INTENT)).toList(), deadline)
            .iterator();
    List<Intent> intents = new ArrayList<>();
    Map<RowKey, StoredRow> locked = new HashMap<>();
    for (RowKey key : rows) {
      Row row = replies.next().one();
      StoredRow stored = StoredRow.of(key, row);
      if (batch.encode().equals(stored.lock())) {
        intents.add(Intent.decode(key, Cql.requiredBlob(row, INTENT_COLUMN)));
        locked.put(key, stored);
      }
    }
    finish(batch, intents, locked, deadline);
  }

  /** Releases the locks of a batch that can no longer commit. The rows must be sorted. */
  void release(BatchId batch, List<RowKey> rows, Deadline deadline) {
    // A check changes nothing, so publishing it only unlocks the row.
    publish(batch, rows.stream().map(Intent::check).toList(), deadline);
  }

  /**
   * Applies the derived writes in phases: queues first, because a swap that sees a changed index
   * entry must also find its dirty key. Each partition is written atomically, so that an entry that
   * moves within an index partition is seen exactly once.
   */
  private void apply(List<Intent> intents, Map<RowKey, StoredRow> locked, Deadline deadline) {
    Map<Long, Map<Partition, List<Request>>> phases = new TreeMap<>();
    for (Intent intent : intents) {
      for (DerivedWrite write : intent.derived()) {
        phases
            .computeIfAbsent(write.phase(), key -> new HashMap<>())
            .computeIfAbsent(write.row().partition(), key -> new ArrayList<>())
            .add(write.request(Lookups.require(locked, intent.row()).writeTime()));
      }
    }
    for (Map<Partition, List<Request>> phase : phases.values()) {
      List<Request> writes = phase.values().stream().map(Request::batch).toList();
      database.retrying(deadline, () -> database.executeAll(writes, deadline));
    }
  }

  /** Publishes the rows of each partition with one request, which requires all to be locked. */
  private void publish(BatchId batch, List<Intent> intents, Deadline deadline) {
    List<LockSet> lockSets = LockSet.of(batch, intents);
    List<LockSet> refused =
        database.retrying(
            deadline, () -> LockSet.execute(database, lockSets, LockSet::publishRequest, deadline));
    for (LockSet lockSet : refused) {
      // Another caller has published a single row already, but may have done only some of several.
      if (lockSet.intents().size() > 1) {
        publish(batch, stillLocked(lockSet, deadline), deadline);
      }
    }
  }

  private List<Intent> stillLocked(LockSet lockSet, Deadline deadline) {
    // StoredRow.readAll could restart the call, whose batch may have committed by now.
    List<Request> reads = lockSet.rows().stream().map(row -> row.bind(StoredRow.SELECT)).toList();
    Iterator<AsyncResultSet> replies = database.executeAll(reads, deadline).iterator();
    List<Intent> locked = new ArrayList<>();
    for (Intent intent : lockSet.intents()) {
      if (lockSet.lock().equals(StoredRow.of(intent.row(), replies.next().one()).lock())) {
        locked.add(intent);
      }
    }
    return locked;
  }
}
