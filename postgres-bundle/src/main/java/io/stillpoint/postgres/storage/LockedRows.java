package io.stillpoint.postgres.storage;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.catalog.StoredKey;
import io.stillpoint.postgres.database.LongLocks;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers the rows of each batch whose wait for a lock has timed out, until they are written.
 * PostgreSQL has no list of locked rows. Thread-safe.
 */
final class LockedRows {
  private static final int MAX_ROWS = 10_000;

  /** A refused row is tried again, because the batch may have waited for another of its rows. */
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

  private record Row(Relation relation, StoredKey key) {
    static Row of(RowChange change) {
      return new Row(change.relation(), change.key());
    }
  }

  private final Map<Row, Deadline> nextAttempts = new ConcurrentHashMap<>();

  void add(PendingBatch batch) {
    if (nextAttempts.size() > MAX_ROWS) {
      nextAttempts.clear();
    }
    batch.changes().forEach(row -> nextAttempts.put(Row.of(row), Deadline.after(RETRY_INTERVAL)));
  }

  void remove(PendingBatch batch) {
    if (!nextAttempts.isEmpty()) {
      batch.changes().forEach(row -> nextAttempts.remove(Row.of(row)));
    }
  }

  boolean containsAny(PendingBatch batch) {
    return !nextAttempts.isEmpty()
        && batch.changes().stream().map(Row::of).anyMatch(nextAttempts::containsKey);
  }

  /** Throws {@code TransientException} if a row of the batch seems to be under a long lock. */
  void requireFree(PendingBatch batch, LongLocks locks) {
    for (RowChange row : batch.changes()) {
      Deadline nextAttempt = nextAttempts.get(Row.of(row));
      if (nextAttempt != null && !nextAttempt.hasPassed()) {
        locks.requireFree(LongLocks.Access.WRITE_LOCKED_ROW, row.relation().name());
      }
    }
  }
}
