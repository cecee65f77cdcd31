package io.stillpoint.postgres.storage;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.LongLocks;
import io.stillpoint.support.concurrent.Failures;
import io.stillpoint.support.concurrent.RequestBatcher;
import io.stillpoint.support.concurrent.Stages;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Commits batches asynchronously. Concurrent batches on the same tables form a group and share its
 * round trips and commit, but each has its own outcome. While several tables are busy, the
 * single-item batches of all others form <em>mixed</em> groups.
 *
 * <p>A group skips a batch whose stripe is busy, and the batch joins a later group. If it is
 * skipped again, it waits for its locks on a connection of its own, so that other writers cannot
 * starve it. Only a quarter of the pool may wait like that; further batches keep trying in groups.
 * Likewise, only a third of the pool may wait for the table-wide locks of large batches. A batch
 * that returns values too large for its group is skipped in the same way.
 *
 * <p>A group cannot skip a row that another program has locked, and times out instead. Later writes
 * of that row therefore form groups of their own, until one gets through. So do batches whose
 * stripe stays busy, which would cost each group that they join a round trip. Once the lock is one
 * of the {@link LongLocks}, such batches are refused. Thread-safe.
 */
final class Committer {
  /**
   * Groups per set of tables: one can execute while the others wait for the network or a WAL flush.
   */
  static final int MAX_IN_FLIGHT = 3;

  /**
   * So many sets of tables get groups of their own before the others share mixed ones. While those
   * are in flight, a table joins them rather than pay for a commit alone.
   */
  static final int UNMIXED_TABLES = 2;

  private static final int MIXED_IN_FLIGHT = 2;

  /** So many batches of one table are cheaper in a group of their own. */
  private static final int OWN_GROUP_SIZE = 4;

  /**
   * PostgreSQL's default for {@code max_locks_per_transaction}. Any group may take so many stripes,
   * and all groups share as many again for each connection.
   */
  private static final int STRIPES_PER_CONNECTION = 64;

  private static final int SKIPS_BEFORE_WAITING = 2;
  private static final long MAX_RETRY_DELAY_MILLIS = 20;

  /** A stripe that is still busy after so many attempts, or 0.4 s, probably has a silent holder. */
  private static final int SKIPS_UNTIL_BLOCKED = 30;

  /** Each attempt at a locked row occupies a connection for the whole lock timeout. */
  private static final long LOCKED_ROW_DELAY_MILLIS = 3L * GroupWriter.LOCK_TIMEOUT_MILLIS;

  private final Supplier<Database> database;
  private final Executor executor;
  private final Semaphore lockWaiters;
  private final Semaphore tableWaiters;
  private final Semaphore spareStripes;
  private final RequestBatcher<PendingBatch> groups;
  private final RequestBatcher<PendingBatch> mixedGroups;

  /** Batches that lock whole tables exclude each other, so they queue here without a connection. */
  private final RequestBatcher<PendingBatch> largeBatches;

  private final LockedRows lockedRows = new LockedRows();
  private final RequestBatcher<PendingBatch> blockedBatches;

  /**
   * Creates a committer.
   *
   * @param database supplies the open database, or throws {@code TransientException}
   * @param connections the size of the database's pool, at least 4
   * @param executor runs each task without queuing it
   */
  Committer(Supplier<Database> database, int connections, Executor executor) {
    this.database = database;
    this.executor = executor;
    lockWaiters = new Semaphore(connections / 4);
    spareStripes = new Semaphore(connections * STRIPES_PER_CONNECTION);
    tableWaiters = new Semaphore(connections / 3);
    groups = new RequestBatcher<>(Math.min(MAX_IN_FLIGHT, connections / 3), executor, this::write);
    mixedGroups =
        RequestBatcher.mixing(
            Math.min(MIXED_IN_FLIGHT, connections / 4), executor, this::writeMixed);
    largeBatches =
        new RequestBatcher<>(1, executor, group -> write(group, LockStripes.Mode.WHOLE_TABLE));
    blockedBatches =
        new RequestBatcher<>(1, executor, group -> writeInParts(group, LockStripes.Mode.SKIP_BUSY));
  }

  /** Implements {@link io.stillpoint.api.storage.StorageEngine#commit} without blocking. */
  CompletionStage<CommitOutcome> commit(Batch batch, Deadline deadline) {
    PendingBatch pending = new PendingBatch(batch, deadline);
    enqueue(pending);
    return pending.outcome();
  }

  private void enqueue(PendingBatch pending) {
    if (refuseIfLocked(pending)) {
      return;
    }
    if (pending.waitingMode() == LockStripes.Mode.WHOLE_TABLE) {
      largeBatches.submit(pending);
    } else if (pending.skips() > SKIPS_UNTIL_BLOCKED || lockedRows.containsAny(pending)) {
      blockedBatches.submit(pending);
    } else if (GroupStatement.accepts(pending)
        && groups.isIdleBeside(pending.groupKey(), mixedGroups.isBusy() ? 0 : UNMIXED_TABLES)) {
      mixedGroups.submit(pending);
    } else {
      groups.submit(pending);
    }
  }

  /**
   * Completes a batch as not applied if it would wait for a long lock, and returns whether it did.
   */
  private boolean refuseIfLocked(PendingBatch pending) {
    try {
      LongLocks locks = database.get().longLocks();
      if (!locks.isEmpty()) {
        pending.requireFree(locks);
        lockedRows.requireFree(pending, locks);
      }
      return false;
    } catch (TransientException e) {
      pending.outcome().complete(new CommitOutcome.Transient(Failures.message(e)));
      return true;
    }
  }

  private void writeMixed(List<PendingBatch> waiting) {
    List<PendingBatch> group = new ArrayList<>();
    for (List<PendingBatch> ofTable :
        waiting.stream().collect(Collectors.groupingBy(PendingBatch::groupKey)).values()) {
      if (ofTable.size() < OWN_GROUP_SIZE) {
        group.addAll(ofTable);
      } else {
        ofTable.forEach(groups::submit);
      }
    }
    Map<PendingBatch, CommitOutcome> outcomes;
    try {
      outcomes =
          group.isEmpty()
              ? Map.of()
              : new GroupWriter(database.get())
                  .writeMixed(group, RequestBatcher.earliestDeadline(group));
    } catch (TransientException e) {
      outcomes = GroupWriter.forAll(group, new CommitOutcome.Transient(Failures.message(e)));
    }
    for (PendingBatch pending : group) {
      CommitOutcome outcome = outcomes.get(pending);
      if (outcome == null) {
        retry(pending);
      } else {
        pending.outcome().complete(outcome);
      }
    }
  }

  /** Writes a group, which waits for a large batch on its table only if it gets a permit. */
  private void write(List<PendingBatch> group) {
    if (group.get(0).batch().tables().size() == 1 && tableWaiters.tryAcquire()) {
      try {
        writeInParts(group, LockStripes.Mode.WAIT_FOR_TABLE);
      } finally {
        tableWaiters.release();
      }
    } else {
      writeInParts(group, LockStripes.Mode.SKIP_BUSY);
    }
  }

  /**
   * Halves a group until there are enough spare stripes, so that PostgreSQL's lock table does not
   * fill. Waiting for them instead would let one blocked table hold up the others.
   */
  private void writeInParts(List<PendingBatch> group, LockStripes.Mode mode) {
    int stripes = group.stream().mapToInt(PendingBatch::stripes).sum();
    int needed = Math.max(0, stripes - STRIPES_PER_CONNECTION);
    if (spareStripes.tryAcquire(needed)) {
      try {
        write(group, mode);
      } finally {
        spareStripes.release(needed);
      }
    } else if (group.size() == 1) {
      write(group, mode);
    } else {
      writeInParts(group.subList(0, group.size() / 2), mode);
      writeInParts(group.subList(group.size() / 2, group.size()), mode);
    }
  }

  /**
   * Makes one attempt, limited by the group's earliest deadline, and completes or reschedules each
   * batch.
   */
  private void write(List<PendingBatch> waiting, LockStripes.Mode mode) {
    List<PendingBatch> group = new ArrayList<>(waiting);
    group.removeIf(this::refuseIfLocked);
    if (group.isEmpty()) {
      return;
    }
    Deadline earliest = RequestBatcher.earliestDeadline(group);
    Map<PendingBatch, CommitOutcome> outcomes;
    try {
      outcomes = new GroupWriter(database.get()).write(group, mode, earliest);
    } catch (TransientException e) {
      outcomes = GroupWriter.forAll(group, new CommitOutcome.Transient(Failures.message(e)));
    } catch (StorageException | GroupWriter.LockTimeoutException e) {
      isolate(group, mode, e);
      return;
    }
    for (PendingBatch pending : group) {
      CommitOutcome outcome = outcomes.get(pending);
      if (outcome == null) {
        retry(pending);
      } else if (outcome instanceof CommitOutcome.Transient
          && earliest.hasPassed()
          && !pending.deadline().hasPassed()) {
        // Another batch's deadline ended the attempt.
        enqueue(pending);
      } else {
        if (outcome instanceof CommitOutcome.Applied) {
          lockedRows.remove(pending);
        }
        pending.outcome().complete(outcome);
      }
    }
  }

  /**
   * Writes the batches of a failed group one by one, so that the failure affects only the batch
   * that causes it.
   */
  private void isolate(List<PendingBatch> group, LockStripes.Mode mode, RuntimeException failure) {
    if (group.size() > 1) {
      long now = System.nanoTime();
      group.stream()
          .sorted(Comparator.comparingLong(pending -> pending.deadline().nanoTime() - now))
          .forEachOrdered(pending -> write(List.of(pending), mode));
    } else if (failure instanceof GroupWriter.LockTimeoutException) {
      lockedRows.add(group.get(0));
      group.get(0).recordSkip();
      awaitLocks(group.get(0));
    } else {
      group.get(0).fail(failure);
    }
  }

  private void retry(PendingBatch pending) {
    pending.recordSkip();
    if (pending.skips() < SKIPS_BEFORE_WAITING) {
      enqueue(pending);
    } else {
      awaitLocks(pending);
    }
  }

  private void awaitLocks(PendingBatch pending) {
    if (refuseIfLocked(pending)) {
      return;
    }
    if (lockWaiters.tryAcquire()) {
      var _ =
          Stages.call(() ->
                  CompletableFuture.runAsync(
                      () -> write(List.of(pending), pending.waitingMode()), executor))
              .whenComplete((done, failure) -> {
                lockWaiters.release();
                Throwable cause = Stages.unwrap(failure);
                if (cause != null) {
                  pending.fail(cause);
                }
              });
    } else {
      long delay =
          lockedRows.containsAny(pending) && pending.skips() > SKIPS_BEFORE_WAITING
              ? LOCKED_ROW_DELAY_MILLIS
              : Math.min(pending.skips(), MAX_RETRY_DELAY_MILLIS);
      CompletableFuture.delayedExecutor(delay, TimeUnit.MILLISECONDS, Runnable::run)
          .execute(() -> enqueue(pending));
    }
  }
}
