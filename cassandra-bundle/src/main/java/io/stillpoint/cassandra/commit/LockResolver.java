package io.stillpoint.cassandra.commit;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.cassandra.cql.Database;
import io.stillpoint.cassandra.layout.RowKey;
import io.stillpoint.cassandra.layout.StoredRow;
import java.time.Duration;
import java.util.List;

/**
 * Handles the locks that readers and writers encounter. It waits briefly before it acts, because a
 * live owner unlocks sooner than a competing helper would. Thread-safe.
 *
 * <p>The {@link CommitRow} of the server that took a lock tells the state of the lock's batch. The
 * batch is committed if that row lists it. Otherwise it is undecided while its epoch lasts, and can
 * no longer commit once the epoch was raised or the row deleted.
 */
record LockResolver(Database database, CommitRows commits, Finisher finisher) {
  /** How long a lock may stay before its batch's state is looked up. */
  private static final Duration FIRST_WAIT = Duration.ofMillis(5);

  /** How long the owner has to finish a committed batch before this server does. */
  private static final Duration COMMITTED_WAIT = Duration.ofMillis(200);

  /** How long an undecided batch may block a writer before the writer aborts it. */
  private static final Duration UNDECIDED_WAIT = Duration.ofMillis(1_500);

  /**
   * Returns a row whose entry was the committed one at some time since the read of {@code seen}
   * began. Any lock that it still has was undecided at that time.
   */
  StoredRow resolve(StoredRow seen, Deadline deadline) {
    if (seen.lock() == null) {
      return seen;
    }
    StoredRow current = awaitChange(seen, FIRST_WAIT, deadline);
    if (!hasSameLock(seen, current)) {
      return current;
    }
    settle(seen, deadline);
    return read(seen.key(), deadline);
  }

  /** Returns once the row no longer has the lock that it had when it was read. */
  void awaitUnlocked(StoredRow seen, Deadline deadline) {
    if (!hasSameLock(seen, resolve(seen, deadline))) {
      return;
    }
    // The batch was undecided. Give it time, and then end its epoch to force an outcome.
    if (hasSameLock(seen, awaitChange(seen, UNDECIDED_WAIT, deadline))) {
      BatchId batch = holderOf(seen);
      commits.raise(batch.server(), batch.epoch(), deadline);
      settle(seen, deadline);
    }
  }

  /** Finishes the lock's batch if it has committed, or releases the lock if it no longer can. */
  private void settle(StoredRow seen, Deadline deadline) {
    BatchId batch = holderOf(seen);
    CommitRow owner = commits.peek(batch.server(), deadline);
    boolean epochEnded = owner == null || owner.epoch() > batch.epoch();
    if (epochEnded) {
      // A peek can miss a decision. Only a serial read proves that the batch is not listed.
      owner = commits.read(batch.server(), deadline);
    }
    List<RowKey> committed = owner == null ? null : owner.batches().get(batch);
    if (committed != null) {
      if (hasSameLock(seen, awaitChange(seen, COMMITTED_WAIT, deadline))) {
        finisher.recover(batch, committed, deadline);
      }
    } else if (epochEnded) {
      finisher.release(batch, List.of(seen.key()), deadline);
    }
  }

  private StoredRow awaitChange(StoredRow seen, Duration timeout, Deadline deadline) {
    Deadline limit = Deadline.after(timeout);
    for (int polls = 0; ; polls++) {
      database.backOff(polls, deadline);
      StoredRow current = read(seen.key(), deadline);
      if (!hasSameLock(seen, current) || limit.hasPassed()) {
        return current;
      }
    }
  }

  /** Returns the batch that has locked a row. */
  private static BatchId holderOf(StoredRow locked) {
    if (locked.lock() == null) {
      throw new IllegalArgumentException("the row is not locked");
    }
    return BatchId.decode(locked.lock());
  }

  private static boolean hasSameLock(StoredRow seen, StoredRow current) {
    return seen.lock() != null && seen.lock().equals(current.lock());
  }

  private StoredRow read(RowKey key, Deadline deadline) {
    return StoredRow.of(key, database.execute(key.bind(StoredRow.SELECT), deadline).one());
  }
}
