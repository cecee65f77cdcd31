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
import io.stillpoint.api.storage.StorageEngine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Carries writes out: reads, decides, commits, and decides again on what a mismatch says is there.
 * After some mismatches in a row it keeps others from the keys first, where the backend can.
 *
 * <p>Every attempt has a fresh write id, and an attempt whose outcome is not known is the last: it
 * is settled by proof or reported as unknown, never sent again (DDB-12).
 */
public final class BatchWriter {
  /** How long proof of an unknown outcome is looked for, after the request's own time. */
  private static final Duration SETTLE = Duration.ofSeconds(1);

  /** For a plan of one blind write. */
  private static final List<Entry> NOTHING_READ = Collections.singletonList(null);

  private final KeyLocks locks;

  /**
   * @param locks shared by all writers of this server
   */
  public BatchWriter(KeyLocks locks) {
    this.locks = locks;
  }

  /**
   * Applies all writes or none.
   *
   * @param writes at least one, of tables of this instance, no two of the same item
   * @return for each write, in order, what it did
   * @throws RefusedException if actions refuse; nothing was written
   * @throws ContendedException if others were faster until the deadline; nothing was written
   * @throws StaleRevisionException if a table's definition is no longer the one planned under, or
   *     is one under which nobody writes; nothing was written
   * @throws TransientException if it was surely not applied
   * @throws OutcomeUnknownException if it may have been applied
   * @throws StorageException as {@link StorageEngine#read} and {@link StorageEngine#commit}
   */
  public List<Written> write(
      StorageEngine engine, List<ItemWrite> writes, Companion companion, Deadline deadline) {
    requireNotPaused(writes);
    boolean shared = writes.stream().allMatch(ItemWrite::isBlind);
    List<ReadKey> keys = writes.stream().map(ItemWrite::address).toList();
    KeyLocks.Held held = locks.lock(keys, shared, deadline);
    try {
      return attempts(engine, writes, companion, deadline);
    } finally {
      held.close();
    }
  }

  /**
   * A table that is just changing sides takes no writes: what is written now would be left behind.
   */
  private static void requireNotPaused(List<ItemWrite> writes) {
    for (ItemWrite write : writes) {
      if (write.table().definition().isPaused()) {
        throw new StaleRevisionException(
            "table " + write.table().definition().name() + " is changing sides",
            write.table().revision());
      }
    }
  }

  private List<Written> attempts(
      StorageEngine engine, List<ItemWrite> writes, Companion companion, Deadline deadline) {
    // One item fits, whatever its indexes: only the backend looks at its size.
    long maxBytes = writes.size() == 1 ? Long.MAX_VALUE : engine.limits().maxBatchBytes();
    List<Entry> currents = read(engine, writes, deadline);
    for (int overtaken = 0; ; overtaken++) {
      Plan plan = Plan.of(writes, currents, companion, maxBytes);
      if (plan.isRead()) {
        return plan.written();
      }
      CommitOutcome outcome;
      boolean locked;
      try (KeyLock held =
          overtaken < LockedKeys.AFTER ? null : LockedKeys.lock(engine, plan, deadline)) {
        locked = held != null;
        if (!locked) {
          outcome = Commits.commit(engine, plan.batch(), deadline);
        } else {
          LockedKeys.learn(held, plan, writes, currents);
          plan = Plan.of(writes, currents, companion, maxBytes);
          if (plan.isRead()) {
            return plan.written();
          }
          outcome = held.commit(plan.batch());
        }
      }
      if (outcome instanceof CommitOutcome.Applied applied) {
        return plan.written(applied.old());
      } else if (outcome instanceof CommitOutcome.Mismatch mismatch) {
        Set<Integer> items = learn(plan, mismatch, currents, companion);
        if (deadline.hasPassed()) {
          throw new ContendedException(items);
        }
      } else if (outcome instanceof CommitOutcome.Unknown unknown) {
        return settle(engine, plan, writes, unknown);
      } else if (!locked || !(outcome instanceof CommitOutcome.Transient) || deadline.hasPassed()) {
        // With its keys locked it may have had to give way to who has others of the batch: once
        // more.
        throw notApplied(outcome);
      }
    }
  }

  /**
   * Applies a write of one item on a thread that must not block.
   *
   * @param engine one whose commits do not block
   * @param waiting runs what has to wait after all: the search for proof of an unknown outcome
   * @return its end, with the errors of {@link #write}; null if it cannot be applied so, since it
   *     has to look at something first or its key is taken: then nothing was begun
   */
  public CompletionStage<Written> submit(
      StorageEngine engine, ItemWrite write, Deadline deadline, Executor waiting) {
    if (!write.isBlind() || write.wantsOld() || write.table().definition().isPaused()) {
      return null;
    }
    KeyLocks.Held held = locks.tryLockShared(write.address());
    if (held == null) {
      return null;
    }
    CompletionStage<Written> end = null;
    try {
      Plan plan = Plan.of(List.of(write), NOTHING_READ, Companion.NONE, Long.MAX_VALUE);
      end =
          Commits.submit(engine, plan.batch(), deadline)
              .thenCompose(outcome -> ended(engine, plan, outcome, waiting))
              .whenComplete((written, failure) -> held.close());
      return end;
    } finally {
      if (end == null) {
        held.close();
      }
    }
  }

  private static CompletionStage<Written> ended(
      StorageEngine engine, Plan plan, CommitOutcome outcome, Executor waiting) {
    if (outcome instanceof CommitOutcome.Applied) {
      return CompletableFuture.completedStage(plan.written().get(0));
    }
    if (outcome instanceof CommitOutcome.Mismatch mismatch) {
      throw new ContendedException(mismatch.failed().keySet());
    }
    if (outcome instanceof CommitOutcome.Unknown unknown) {
      List<ItemWrite> writes = List.of(plan.written().get(0).write());
      try {
        return CompletableFuture.supplyAsync(
            () -> settle(engine, plan, writes, unknown).get(0), waiting);
      } catch (RuntimeException e) {
        // No thread to look for proof on; that it was refused must not pass for 'not applied'.
        throw new OutcomeUnknownException(unknown.reason(), e);
      }
    }
    throw notApplied(outcome);
  }

  /** The error of an outcome that says that nothing was or will be applied. */
  private static StorageException notApplied(CommitOutcome outcome) {
    if (outcome instanceof CommitOutcome.Stale stale) {
      return Commits.failure(stale);
    }
    return new TransientException(((CommitOutcome.Transient) outcome).reason());
  }

  /** What is there for each write that looks at it, at one instant. */
  private static List<Entry> read(StorageEngine engine, List<ItemWrite> writes, Deadline deadline) {
    List<Entry> currents = new ArrayList<>(Collections.nCopies(writes.size(), null));
    List<ReadKey> keys = new ArrayList<>();
    List<Integer> places = new ArrayList<>();
    for (int i = 0; i < writes.size(); i++) {
      if (!writes.get(i).isBlind()) {
        keys.add(writes.get(i).address());
        places.add(i);
      }
    }
    if (!keys.isEmpty()) {
      List<Entry> entries =
          engine.read(
              places.stream().map(i -> writes.get(i).table().at()).distinct().toList(),
              keys,
              true,
              deadline);
      for (int i = 0; i < places.size(); i++) {
        currents.set(places.get(i), entries.get(i));
      }
    }
    return currents;
  }

  /** Takes over what a mismatch says is there now; which items had changed. */
  private static Set<Integer> learn(
      Plan plan, CommitOutcome.Mismatch mismatch, List<Entry> currents, Companion companion) {
    Set<Integer> items = new TreeSet<>();
    for (Map.Entry<Integer, CommitOutcome.Current> failed : mismatch.failed().entrySet()) {
      int item = plan.owner(failed.getKey());
      Entry current = failed.getValue().entry();
      if (item >= 0) {
        currents.set(item, current);
        items.add(item);
      } else {
        companion.mismatch(plan.changes().get(failed.getKey()), current);
      }
    }
    return items;
  }

  /**
   * Looks for proof that an attempt was applied: an entry that carries its id, and is as durable as
   * what is acknowledged. Its absence proves nothing, for the attempt may still commit.
   */
  private static List<Written> settle(
      StorageEngine engine, Plan plan, List<ItemWrite> writes, CommitOutcome.Unknown unknown) {
    Batch batch = plan.batch();
    List<ReadKey> puts =
        batch.changes().stream()
            .filter(change -> change.kind() == Change.Kind.PUT)
            .map(change -> new ReadKey(change.table(), change.space(), change.key()))
            .toList();
    boolean oldIsLost = writes.stream().anyMatch(write -> write.isBlind() && write.wantsOld());
    if (!puts.isEmpty() && !oldIsLost) {
      Deadline deadline = Deadline.after(SETTLE);
      try {
        List<Entry> entries = engine.read(batch.tables(), puts, true, deadline);
        for (int i = 0; i < puts.size(); i++) {
          Entry entry = entries.get(i);
          if (entry != null
              && entry.writeId().equals(batch.writeId())
              && Commits.isDurable(engine, batch.tables(), puts.get(i), entry, deadline)) {
            return plan.written();
          }
        }
      } catch (StorageException e) {
        throw new OutcomeUnknownException(unknown.reason(), e);
      }
    }
    throw new OutcomeUnknownException(unknown.reason());
  }
}
