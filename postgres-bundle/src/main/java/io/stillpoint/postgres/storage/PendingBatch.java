package io.stillpoint.postgres.storage;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.database.LongLocks;
import io.stillpoint.postgres.database.LongLocks.Access;
import io.stillpoint.support.concurrent.RequestBatcher;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** A batch that awaits its outcome. One thread at a time works on it. */
final class PendingBatch implements RequestBatcher.Request {
  /**
   * Bytes charged per stripe, so that a group takes about {@link LockStripes#MAX_STRIPES} locks at
   * most.
   */
  private static final long STRIPE_BYTES = RequestBatcher.MAX_GROUP_BYTES / LockStripes.MAX_STRIPES;

  private final Batch batch;
  private final Deadline deadline;
  private final List<RowChange> changes;
  private final Set<TableRevision> tables;
  private final int stripes;
  private final long bytes;
  private final CompletableFuture<CommitOutcome> outcome = new CompletableFuture<>();
  private int skips;

  PendingBatch(Batch batch, Deadline deadline) {
    this.batch = batch;
    this.deadline = deadline;
    tables = Set.copyOf(batch.tables());
    changes = new ArrayList<>(batch.changes().size());
    Set<Long> distinct = new HashSet<>();
    long size = 0;
    for (Change change : batch.changes()) {
      RowChange located = RowChange.of(change, batch.writeId());
      changes.add(located);
      distinct.add(located.stripe());
      size += change.bytes();
    }
    stripes = distinct.size();
    bytes = Math.max(size, stripes * STRIPE_BYTES);
  }

  Batch batch() {
    return batch;
  }

  List<RowChange> changes() {
    return changes;
  }

  /** Throws {@code TransientException} if one of the locks conflicts with the batch's own. */
  void requireFree(LongLocks locks) {
    boolean wholeTable = waitingMode() == LockStripes.Mode.WHOLE_TABLE;
    for (TableRevision table : tables) {
      locks.requireFree(Access.WRITE_RELATION, Relation.items(table.table()));
      locks.requireFree(advisory(wholeTable), Long.toString(LockStripes.tableLock(table.table())));
    }
    for (RowChange row : changes) {
      locks.requireFree(Access.WRITE_RELATION, row.relation().name());
      locks.requireFree(advisory(row.needsExclusiveLock()), Long.toString(row.stripe()));
    }
  }

  private static Access advisory(boolean exclusive) {
    return exclusive ? Access.EXCLUSIVE_ADVISORY : Access.SHARED_ADVISORY;
  }

  CompletableFuture<CommitOutcome> outcome() {
    return outcome;
  }

  int stripes() {
    return stripes;
  }

  /** Returns the mode in which the batch waits for its locks when it runs alone. */
  LockStripes.Mode waitingMode() {
    return LockStripes.Mode.waitingFor(stripes);
  }

  /** Returns how many attempts have left the batch unapplied and without an outcome. */
  int skips() {
    return skips;
  }

  void recordSkip() {
    skips++;
  }

  @Override
  public Object groupKey() {
    return tables;
  }

  /**
   * Returns the key of a single change, because a {@link GroupStatement} cannot write a row twice.
   */
  @Override
  public Object conflictKey() {
    return changes.size() == 1 ? List.of(tables, changes.get(0).key()) : this;
  }

  @Override
  public long bytes() {
    return bytes;
  }

  @Override
  public Deadline deadline() {
    return deadline;
  }

  @Override
  public void expire() {
    outcome.complete(
        new CommitOutcome.Transient(
            "the deadline expired while the batch waited for other writes"));
  }

  @Override
  public void fail(Throwable cause) {
    outcome.completeExceptionally(
        cause instanceof StorageException
            ? cause
            : new InternalException("cannot commit the batch: " + cause.getMessage(), cause));
  }
}
