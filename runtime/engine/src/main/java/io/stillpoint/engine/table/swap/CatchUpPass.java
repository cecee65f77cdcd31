package io.stillpoint.engine.table.swap;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.job.transfer.EntryLoader;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.support.concurrent.BatchSizer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Scans and replicates the source's dirty keys repeatedly, until a pass finds few. Not thread-safe.
 */
final class CatchUpPass {
  /** The largest backlog of dirty keys that is left for a write pause. */
  static final int SMALL_BACKLOG = 100;

  /** The most keys replicated between deadline checks while writes are not paused. */
  private static final int KEYS_PER_BATCH = 500;

  private static final int PAGE_SIZE = 1_000;

  /** Above this count, replicated keys are cleared from the source to keep passes short. */
  private static final int MAX_TRACKED_KEYS = 1_000;

  /**
   * Dirty keys that have been replicated but not cleared. Clearing each key immediately would
   * contend with writers, and hot keys would become dirty again anyway.
   */
  private final Map<EntryKey, Entry> replicated = new HashMap<>();

  /** The key at which the current pass resumes, or null at the start of a pass. */
  private @Nullable EntryKey nextKey;

  private long keysInPass;
  private long keysInPreviousPass = Long.MAX_VALUE;

  /** The value of {@link #keysInPass} at which the first pass next measures the backlog. */
  private long measureAt = MAX_TRACKED_KEYS;

  private long measuredBacklog = Long.MAX_VALUE;

  /** The trend of the backlog. */
  enum Result {
    /** The backlog is shrinking, but more passes are needed. */
    SHRINKING,
    /** The last pass found few enough keys for a write pause. */
    CONVERGED,
    /**
     * A pass found more than half as many keys as the previous one, or the first pass is not
     * reducing the backlog. Writers must be throttled.
     */
    FALLING_BEHIND
  }

  /** Replicates dirty keys until the trend is clear or the time slice ends. */
  Result run(SwappedTable table, Deadline until) {
    try {
      return runPasses(table, until);
    } catch (TransientException | OutcomeUnknownException e) {
      // The next attempt will not know which keys this one has replicated.
      if (!replicated.isEmpty()) {
        clearReplicated(table);
      }
      throw e;
    }
  }

  private Result runPasses(SwappedTable table, Deadline until) {
    do {
      if (nextKey == null) {
        table.sequenceChanges(until);
      }
      nextKey = replicateFrom(table, nextKey, KEYS_PER_BATCH, until);
      if (keysInPass > Math.max(SMALL_BACKLOG, keysInPreviousPass / 2)) {
        return reset(Result.FALLING_BEHIND);
      }
      if (nextKey != null && keysInPreviousPass == Long.MAX_VALUE && isOutpaced(table)) {
        return reset(Result.FALLING_BEHIND);
      }
      if (nextKey == null) {
        if (keysInPass <= SMALL_BACKLOG) {
          return reset(Result.CONVERGED);
        }
        keysInPreviousPass = keysInPass;
        keysInPass = 0;
      }
    } while (!until.hasPassed());
    return Result.SHRINKING;
  }

  /**
   * Returns whether replicating as many keys as the backlog had has failed to halve it. Nothing
   * else ends a first pass while clients write ascending keys faster than it advances.
   */
  private boolean isOutpaced(SwappedTable table) {
    if (keysInPass < measureAt) {
      return false;
    }
    Optional<SpaceSize> size =
        table.sourceData().measure(Spaces.DIRTY, TableData.defaultDeadline());
    if (size.isEmpty()) {
      measureAt = 2 * keysInPass;
      return false;
    }
    long previous = measuredBacklog;
    measuredBacklog = size.get().entries() - replicated.size();
    measureAt = keysInPass + Math.max(SMALL_BACKLOG, measuredBacklog);
    return measuredBacklog > Math.max(SMALL_BACKLOG, previous / 2);
  }

  /** Resets the scan for the next call and returns {@code result}. */
  private <T> T reset(T result) {
    nextKey = null;
    keysInPass = 0;
    keysInPreviousPass = Long.MAX_VALUE;
    measureAt = MAX_TRACKED_KEYS;
    measuredBacklog = Long.MAX_VALUE;
    return result;
  }

  /** Replicates all remaining keys during a write pause. Returns false if time ran out. */
  boolean drain(SwappedTable table, Deadline until) {
    return reset(
        table.sequenceChanges(until) && replicateFrom(table, null, SMALL_BACKLOG, until) == null);
  }

  /**
   * Replicates dirty keys, checking the deadline after each batch.
   *
   * @return the key at which to resume, or null if the scan reached the end
   */
  private @Nullable EntryKey replicateFrom(
      SwappedTable table, @Nullable EntryKey first, int maxBatchSize, Deadline until) {
    EntryKey from = first;
    BatchSizer batches = table.targetData().batchSizer("replicate", KEYS_PER_BATCH);
    while (true) {
      Page page = table.sourceData().sizedPage(Spaces.DIRTY, from, PAGE_SIZE);
      List<Entry> changed = page.entries().stream().filter(this::needsReplication).toList();
      int i = 0;
      while (i < changed.size()) {
        if (i > 0 && until.hasPassed()) {
          return changed.get(i).key();
        }
        int batchSize = Math.min(maxBatchSize, batches.size());
        List<Entry> batch = changed.subList(i, Math.min(changed.size(), i + batchSize));
        List<EntryKey> keys = batch.stream().map(Entry::key).toList();
        batches.run(
            keys.size(), () -> EntryLoader.replicate(table.sourceData(), table.targetData(), keys));
        i += keys.size();
        batch.forEach(entry -> replicated.put(entry.key(), entry));
        keysInPass += batch.size();
        table.progress.replicated += batch.size();
        if (replicated.size() > MAX_TRACKED_KEYS) {
          clearReplicated(table);
        }
      }
      if (!page.more() || page.entries().isEmpty()) {
        return null;
      }
      from = page.entries().getLast().key().next();
      if (until.hasPassed()) {
        return from;
      }
    }
  }

  private void clearReplicated(SwappedTable table) {
    // Once the keys are cleared, only the checkpoint can reveal that the target lost them.
    table.checkpoint();
    TableData source = table.sourceData();
    BatchSizer deletes = source.deleteSizer();
    while (!replicated.isEmpty()) {
      List<Entry> batch = replicated.values().stream().limit(deletes.size()).toList();
      deletes.run(batch.size(), () -> source.deleteUnchanged(Spaces.DIRTY, batch));
      batch.forEach(entry -> replicated.remove(entry.key()));
    }
  }

  /** Returns whether a dirty key is new or was written again after it was replicated. */
  boolean needsReplication(Entry dirty) {
    Entry known = replicated.get(dirty.key());
    return known == null || !known.writeId().equals(dirty.writeId());
  }
}
