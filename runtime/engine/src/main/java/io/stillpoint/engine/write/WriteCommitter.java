package io.stillpoint.engine.write;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.KeyLock;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.support.concurrent.Stages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Commits item writes with optimistic concurrency control: reads the items, plans a conditional
 * batch, commits it, and plans again after a conflict. After repeated conflicts it locks the keys
 * in the backend first, if the backend supports locks.
 *
 * <p>Each attempt has a fresh write ID. An attempt with an unknown outcome is never retried: it is
 * either proved applied or reported as unknown (DDB-12).
 *
 * <p>Thread-safe. All executors of a server share one committer, and therefore its {@link
 * KeyLocks}.
 */
public final class WriteCommitter {
  /** Time allowed for resolving an unknown outcome, in addition to the request's deadline. */
  private static final Duration RESOLVE_TIMEOUT = Duration.ofSeconds(1);

  private static final int CONFLICTS_BEFORE_LOCKING = 3;

  /** The longest time for which backend locks may delay other writers. */
  private static final long MAX_LOCK_NANOS = Duration.ofSeconds(1).toNanos();

  private static final List<Entry> NOTHING_READ = Collections.singletonList(null);

  private final KeyLocks locks = new KeyLocks();

  /**
   * Applies all writes or none.
   *
   * @param writes one or more writes to distinct items on this instance
   * @param token the transaction's idempotency token, or null
   * @return one result per write, in order
   * @throws ActionsFailedException if an action fails
   * @throws WriteConflictException if conflicts continue until the deadline
   * @throws StaleRevisionException if a table's definition has changed or its writes are paused
   * @throws TransientException if the backend did not apply the batch
   * @throws OutcomeUnknownException if the backend may have applied the batch
   */
  List<WriteResult> write(
      StorageEngine storage, List<ItemWrite> writes, IdempotencyGuard token, Deadline deadline) {
    requireNotPaused(writes);
    boolean shared = writes.stream().allMatch(ItemWrite::isBlind);
    List<ReadKey> keys = writes.stream().map(ItemWrite::address).toList();
    KeyLocks.Held held = locks.lock(keys, shared, deadline);
    try {
      return commitWithRetries(storage, writes, token, deadline);
    } finally {
      held.close();
    }
  }

  /** Rejects writes during a swap's write pause, because they would not reach the target. */
  private static void requireNotPaused(List<ItemWrite> writes) {
    for (ItemWrite write : writes) {
      if (write.table().definition().isPaused()) {
        throw paused(write.table());
      }
    }
  }

  static StaleRevisionException paused(TableHandle table) {
    return new StaleRevisionException(
        "Writes to table '" + table.definition().name() + "' are paused for cutover",
        table.revision());
  }

  private List<WriteResult> commitWithRetries(
      StorageEngine storage, List<ItemWrite> writes, IdempotencyGuard token, Deadline deadline) {
    // A single write cannot be split, so its size is left to the backend to check.
    long maxBytes = writes.size() == 1 ? Long.MAX_VALUE : storage.limits().maxBatchBytes();
    List<Entry> stored = readUnlessBlind(storage, writes, deadline);
    Map<ReadKey, Entry> tombstones = new HashMap<>();
    for (int conflicts = 0; ; conflicts++) {
      WritePlan plan = WritePlan.of(writes, stored, tombstones, token, maxBytes);
      if (plan.isReadOnly()) {
        return plan.results();
      }
      CommitOutcome outcome;
      boolean locked;
      try (KeyLock held =
          conflicts < CONFLICTS_BEFORE_LOCKING ? null : tryLock(storage, plan.batch(), deadline)) {
        locked = held != null;
        if (!locked) {
          outcome = Commits.commit(storage, plan.batch(), deadline);
        } else {
          for (int i = 0; i < writes.size(); i++) {
            stored.set(i, writes.get(i).isBlind() ? null : held.entries().get(i));
          }
          plan = WritePlan.of(writes, stored, tombstones, token, maxBytes);
          if (plan.isReadOnly()) {
            return plan.results();
          }
          outcome = held.commit(plan.batch());
        }
      }
      if (outcome instanceof CommitOutcome.Applied applied) {
        return plan.results(applied);
      } else if (outcome instanceof CommitOutcome.Mismatch mismatch) {
        Set<Integer> changed = refresh(plan, mismatch, stored);
        if (deadline.hasPassed()) {
          throw new WriteConflictException(changed);
        }
      } else if (outcome instanceof CommitOutcome.Unknown unknown) {
        return resolve(storage, plan, unknown);
      } else if (!locked || !(outcome instanceof CommitOutcome.Transient) || deadline.hasPassed()) {
        // Only a transient failure under locks is retried: the commit may have yielded to a writer
        // that holds other keys of the batch.
        throw notApplied(outcome);
      }
    }
  }

  /**
   * Locks all keys of a batch in the backend, including index entries, which competing writers also
   * need.
   *
   * @return null if the backend has no locks or did not grant them in time
   */
  private static KeyLock tryLock(StorageEngine storage, Batch batch, Deadline deadline) {
    List<ReadKey> keys = batch.changes().stream().map(WriteCommitter::address).toList();
    long nanos = Math.min(MAX_LOCK_NANOS, deadline.remainingNanos());
    try {
      return storage
          .lock(batch.tables(), keys, new Deadline(System.nanoTime() + nanos))
          .orElse(null);
    } catch (TransientException e) {
      return null;
    }
  }

  /**
   * Starts a blind write without blocking. The table must not be paused, and the backend must
   * commit without blocking.
   *
   * @param blocking runs the read that resolves an unknown outcome
   * @return the result, with the errors of {@link #write}; null if the key is locked and nothing
   *     was started
   */
  CompletionStage<WriteResult> tryWriteAsync(
      StorageEngine storage, ItemWrite write, Deadline deadline, Executor blocking) {
    KeyLocks.Held held = locks.tryLockShared(write.address());
    if (held == null) {
      return null;
    }
    CompletionStage<WriteResult> stage = null;
    try {
      WritePlan plan = WritePlan.of(List.of(write), NOTHING_READ, Map.of(), null, Long.MAX_VALUE);
      stage =
          Commits.commitAsync(storage, plan.batch(), deadline)
              .thenCompose(outcome -> complete(storage, plan, outcome, blocking))
              .whenComplete((result, failure) -> held.close());
      return stage;
    } finally {
      if (stage == null) {
        held.close();
      }
    }
  }

  private static CompletionStage<WriteResult> complete(
      StorageEngine storage, WritePlan plan, CommitOutcome outcome, Executor blocking) {
    if (outcome instanceof CommitOutcome.Applied) {
      return CompletableFuture.completedStage(plan.results().get(0));
    }
    if (outcome instanceof CommitOutcome.Mismatch mismatch) {
      throw new WriteConflictException(mismatch.failed().keySet());
    }
    if (outcome instanceof CommitOutcome.Unknown unknown) {
      try {
        return CompletableFuture.supplyAsync(
            () -> resolve(storage, plan, unknown).get(0), blocking);
      } catch (RuntimeException e) {
        // The executor's rejection is a 503, which would wrongly tell the client "not applied".
        throw new OutcomeUnknownException(unknown.reason(), e);
      }
    }
    throw notApplied(outcome);
  }

  static StorageException notApplied(CommitOutcome outcome) {
    if (outcome instanceof CommitOutcome.Stale stale) {
      return Commits.failure(stale);
    }
    return new TransientException(((CommitOutcome.Transient) outcome).reason());
  }

  /**
   * Reads the items of the given writes. An absent item is null. The commit validates what was
   * read, so the read must be atomic only if a failed condition can end the write without a commit.
   */
  static List<Entry> read(StorageEngine storage, List<ItemWrite> writes, Deadline deadline) {
    if (writes.isEmpty()) {
      return List.of();
    }
    List<TableRevision> tables =
        writes.stream().map(write -> write.table().at()).distinct().toList();
    List<ReadKey> keys = writes.stream().map(ItemWrite::address).toList();
    return writes.stream().allMatch(write -> write.action().isBlind())
        ? Stages.await(storage.readEach(tables, keys, true, deadline))
        : Stages.await(storage.read(tables, keys, true, deadline));
  }

  private static List<Entry> readUnlessBlind(
      StorageEngine storage, List<ItemWrite> writes, Deadline deadline) {
    List<ItemWrite> reading = new ArrayList<>(writes);
    reading.removeIf(ItemWrite::isBlind);
    Iterator<Entry> entries = read(storage, reading, deadline).iterator();
    List<Entry> stored = new ArrayList<>(writes.size());
    writes.forEach(write -> stored.add(write.isBlind() ? null : entries.next()));
    return stored;
  }

  /**
   * Updates {@code stored}, the tombstones and the token from a mismatch, and returns the positions
   * of the items that changed.
   */
  private static Set<Integer> refresh(
      WritePlan plan, CommitOutcome.Mismatch mismatch, List<Entry> stored) {
    Set<Integer> changed = new HashSet<>();
    for (int position : mismatch.failed().keySet()) {
      Entry current = mismatch.failed().get(position).entry();
      if (position < stored.size()) {
        stored.set(position, current);
        changed.add(position);
      } else if (plan.changes().get(position).change().space() == Spaces.STREAM) {
        plan.tombstones().put(address(plan.changes().get(position).change()), current);
      } else {
        // Tokens are the only other derived changes that carry an expectation.
        plan.token().observe(plan.changes().get(position).table().id(), current);
      }
    }
    return changed;
  }

  /**
   * Resolves an unknown outcome by finding a durable entry with the attempt's write ID. Finding
   * none proves nothing, because the attempt may still commit.
   */
  private static List<WriteResult> resolve(
      StorageEngine storage, WritePlan plan, CommitOutcome.Unknown unknown) {
    Batch batch = plan.batch();
    List<ReadKey> puts =
        batch.changes().stream()
            .filter(change -> change.kind() == Change.Kind.PUT)
            .map(WriteCommitter::address)
            .toList();
    boolean oldImageLost = batch.changes().stream().anyMatch(Change::wantOld);
    if (!puts.isEmpty() && !oldImageLost) {
      Deadline deadline = Deadline.after(RESOLVE_TIMEOUT);
      try {
        List<Entry> entries = Stages.await(storage.readEach(batch.tables(), puts, true, deadline));
        for (int i = 0; i < puts.size(); i++) {
          Entry entry = entries.get(i);
          if (entry != null
              && entry.writeId().equals(batch.writeId())
              && Commits.isDurable(storage, batch.tables(), puts.get(i), entry, deadline)) {
            return plan.results();
          }
        }
      } catch (StorageException e) {
        throw new OutcomeUnknownException(unknown.reason(), e);
      }
    }
    throw new OutcomeUnknownException(unknown.reason());
  }

  private static ReadKey address(Change change) {
    return new ReadKey(change.table(), change.space(), change.key());
  }
}
