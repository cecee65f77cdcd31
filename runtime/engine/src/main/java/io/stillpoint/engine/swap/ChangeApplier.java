package io.stillpoint.engine.swap;

import static io.stillpoint.engine.swap.SwapContext.defaultDeadline;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.index.IndexEntries;
import io.stillpoint.engine.model.StoredItem;
import io.stillpoint.engine.write.Commits;
import io.stillpoint.engine.write.WriteContributors;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.IndexDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Replicates dirty keys from the source to the target. For each key, the target receives the
 * source's current item, idempotency token and index entries, with their write IDs. Every method is
 * idempotent and can be retried after a partial failure.
 */
final class ChangeApplier {
  /** Small enough for a backend that locks each key individually. */
  private static final int CHANGES_PER_BATCH = 100;

  private static final long PAGE_BYTES = 4L << 20;

  /** Bounds memory use: an item can be 400 KB, and several copies of it are held at once. */
  private static final int KEYS_PER_READ = 16;

  /** A larger read size for small items, which saves round trips. */
  private static final int SMALL_KEYS_PER_READ = 64;

  /** Items count as small if their average size in the previous read was at most this. */
  private static final int SMALL_ITEM_BYTES = 4 << 10;

  private final SwapContext context;

  ChangeApplier(SwapContext context) {
    this.context = context;
  }

  /**
   * Reads one page of dirty keys in key order.
   *
   * @param from the inclusive start key, or null for the first page
   */
  Page readDirtyKeys(LocatedTable source, EntryKey from, int limit) {
    try (Lease<StorageEngine> lease = context.backends().lease(source.instance())) {
      return lease
          .service()
          .range(
              new RangeRequest(
                  source.stored().at(),
                  Spaces.DIRTY,
                  new KeyRange.OfSpace(from, null),
                  limit,
                  PAGE_BYTES,
                  Fetch.KEYS,
                  true),
              defaultDeadline());
    }
  }

  /** Makes the target match the source for the given dirty keys. */
  void replicate(LocatedTable source, LocatedTable target, List<Entry> dirty) {
    Delta delta = new Delta(target);
    int keysPerRead = KEYS_PER_READ;
    List<Integer> spaces = new ArrayList<>(List.of(Spaces.ITEMS));
    spaces.addAll(WriteContributors.verbatimSpaces(source.definition()));
    int to;
    for (int from = 0; from < dirty.size(); from = to) {
      to = Math.min(dirty.size(), from + keysPerRead);
      List<EntryKey> keys = dirty.subList(from, to).stream().map(Entry::key).toList();
      List<Entry> onSource = read(source, spaces, keys);
      List<Entry> onTarget = read(target, spaces, keys);
      for (int i = 0; i < keys.size(); i++) {
        delta.addItem(onSource.get(i), onTarget.get(i));
      }
      for (int i = keys.size(); i < onSource.size(); i++) {
        delta.addVerbatim(spaces.get(i / keys.size()), onSource.get(i), onTarget.get(i));
      }
      long bytes =
          onSource.stream().filter(Objects::nonNull).mapToLong(e -> e.value().length()).sum();
      keysPerRead =
          bytes <= (long) SMALL_ITEM_BYTES * keys.size() ? SMALL_KEYS_PER_READ : KEYS_PER_READ;
      if (delta.bytes >= PAGE_BYTES) {
        apply(delta);
        delta = new Delta(target);
      }
    }
    apply(delta);
  }

  private void apply(Delta delta) {
    LocatedTable target = delta.target;
    try (Lease<StorageEngine> lease = context.backends().lease(target.instance())) {
      // Delete first, then put items before index entries. A retry can then derive every obsolete
      // index entry from the target's item, whether that is the old or the new version.
      commit(lease.service(), target, delta.deletes);
      for (Map.Entry<Integer, List<Entry>> puts : delta.puts.entrySet()) {
        lease
            .service()
            .load(target.stored().at(), puts.getKey(), puts.getValue(), defaultDeadline());
      }
    }
  }

  /** Reads the keys atomically. Returns the entries space by space, with null where absent. */
  private List<Entry> read(LocatedTable table, List<Integer> spaces, List<EntryKey> keys) {
    List<ReadKey> readKeys = new ArrayList<>();
    for (int space : spaces) {
      keys.forEach(key -> readKeys.add(new ReadKey(table.stored().id(), space, key)));
    }
    try (Lease<StorageEngine> lease = context.backends().lease(table.instance())) {
      return lease.service().read(List.of(table.stored().at()), readKeys, true, defaultDeadline());
    }
  }

  /** Deletes replicated dirty keys, except those that have been written again since. */
  void clearDirtyKeys(LocatedTable source, List<Entry> replicated) {
    List<Change> changes = new ArrayList<>();
    for (Entry entry : replicated) {
      changes.add(
          Change.delete(
              source.stored().id(),
              Spaces.DIRTY,
              entry.key(),
              Expectation.writtenBy(entry.writeId())));
    }
    try (Lease<StorageEngine> lease = context.backends().lease(source.instance())) {
      commit(lease.service(), source, changes);
    }
  }

  /** Commits changes in batches, skipping any change whose expectation fails. */
  private static void commit(StorageEngine storage, LocatedTable table, List<Change> changes) {
    for (int from = 0; from < changes.size(); from += CHANGES_PER_BATCH) {
      List<Change> remaining =
          new ArrayList<>(
              changes.subList(from, Math.min(changes.size(), from + CHANGES_PER_BATCH)));
      while (!remaining.isEmpty()) {
        CommitOutcome outcome =
            Commits.commit(
                storage,
                new Batch(WriteId.fresh(), List.of(table.stored().at()), remaining),
                defaultDeadline());
        if (outcome instanceof CommitOutcome.Mismatch mismatch) {
          remaining = withoutFailed(remaining, mismatch);
        } else {
          requireApplied(outcome);
          remaining = List.of();
        }
      }
    }
  }

  private static List<Change> withoutFailed(List<Change> changes, CommitOutcome.Mismatch mismatch) {
    List<Change> remaining = new ArrayList<>();
    for (int i = 0; i < changes.size(); i++) {
      if (!mismatch.failed().containsKey(i)) {
        remaining.add(changes.get(i));
      }
    }
    return remaining;
  }

  private static void requireApplied(CommitOutcome outcome) {
    if (outcome instanceof CommitOutcome.Stale stale) {
      throw Commits.failure(stale);
    } else if (outcome instanceof CommitOutcome.Transient failure) {
      throw new TransientException(failure.reason());
    } else if (outcome instanceof CommitOutcome.Unknown unknown) {
      // The next job owner advances the revision first, which fences off a late commit.
      throw new OutcomeUnknownException(unknown.reason());
    }
  }

  /** The deletes and puts that bring the target up to date. */
  private static final class Delta {
    private final LocatedTable target;
    private final List<Change> deletes = new ArrayList<>();

    /** Sorted by space number, so that items and tokens are written before index entries. */
    private final Map<Integer, List<Entry>> puts = new TreeMap<>();

    private long bytes;

    Delta(LocatedTable target) {
      this.target = target;
    }

    void addVerbatim(int space, Entry onSource, Entry onTarget) {
      if (onSource != null) {
        put(space, onSource);
      } else if (onTarget != null) {
        delete(space, onTarget.key());
      }
    }

    void addItem(Entry onSource, Entry onTarget) {
      if (onSource != null) {
        put(Spaces.ITEMS, onSource);
      }
      if (!target.definition().indexes().isEmpty()) {
        addIndexEntries(onSource, onTarget);
      }
      if (onSource == null && onTarget != null) {
        // Delete the item last: a retry needs it to find the remaining index entries.
        delete(Spaces.ITEMS, onTarget.key());
      }
    }

    private void addIndexEntries(Entry onSource, Entry onTarget) {
      StoredItem sourceImage = StoredItem.of(onSource);
      Map<String, AttributeValue> targetAttributes =
          onTarget == null ? null : StoredItem.of(onTarget).attributes();
      for (IndexDefinition index : target.definition().indexes()) {
        EntryKey oldKey =
            targetAttributes == null
                ? null
                : IndexEntries.key(index, onTarget.key(), targetAttributes);
        EntryKey newKey =
            sourceImage == null
                ? null
                : IndexEntries.key(index, onSource.key(), sourceImage.attributes());
        if (oldKey != null && !oldKey.equals(newKey)) {
          delete(index.space(), oldKey);
        }
        if (newKey != null) {
          put(
              index.space(),
              new Entry(
                  newKey,
                  onSource.writeId(),
                  IndexEntries.value(
                      target.definition(),
                      index,
                      onSource.key(),
                      newKey,
                      sourceImage,
                      onSource.writeId())));
        }
      }
    }

    private void put(int space, Entry entry) {
      puts.computeIfAbsent(space, key -> new ArrayList<>()).add(entry);
      bytes += entry.value().length();
    }

    private void delete(int space, EntryKey key) {
      deletes.add(Change.delete(target.stored().id(), space, key, Expectation.any()));
    }
  }
}
