package io.stillpoint.engine.swap;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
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
import io.stillpoint.engine.directory.Lease;
import io.stillpoint.engine.index.IndexEntries;
import io.stillpoint.engine.index.ItemImage;
import io.stillpoint.engine.table.PlacedTable;
import io.stillpoint.engine.write.Commits;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import io.stillpoint.format.table.IndexDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Carries dirty keys over to a copy: whatever the source has under the key now, the copy has
 * afterwards, index entries included, with the source's write ids. Every call may be repeated, and
 * broken off anywhere. One thread at a time.
 */
final class Carrier {
  /** Few enough for any backend to lock them one by one. */
  private static final int CHANGES_PER_BATCH = 100;

  private static final long PAGE_BYTES = 4L << 20;

  /** Their items may have 400 KB each, and are in memory several times. */
  private static final int KEYS_PER_READ = 16;

  /** Where items are small: each read is a way to the database and back. */
  private static final int SMALL_PER_READ = 64;

  /** Items of the last read that were no larger on average are small. */
  private static final int SMALL_BYTES = 4 << 10;

  private final Swapping swapping;

  Carrier(Swapping swapping) {
    this.swapping = swapping;
  }

  /**
   * Dirty keys in their order.
   *
   * @param from the first; null for the beginning
   */
  Page dirty(PlacedTable source, EntryKey from, int most) {
    try (Lease<StorageEngine> lease = swapping.backends().lease(source.instance())) {
      return lease
          .service()
          .range(
              new RangeRequest(
                  source.stored().at(),
                  Spaces.DIRTY,
                  new KeyRange.OfSpace(from, null),
                  most,
                  PAGE_BYTES,
                  Fetch.KEYS,
                  true),
              Swapping.soon());
    }
  }

  /** Makes the copy agree with the source in some keys. */
  void carry(PlacedTable source, PlacedTable copy, List<Entry> dirty) {
    Difference difference = new Difference(copy);
    int together = KEYS_PER_READ;
    int to;
    for (int from = 0; from < dirty.size(); from = to) {
      to = Math.min(dirty.size(), from + together);
      List<EntryKey> keys = dirty.subList(from, to).stream().map(Entry::key).toList();
      List<Entry> here = read(source, keys);
      List<Entry> there = read(copy, keys);
      for (int i = 0; i < keys.size(); i++) {
        difference.addItem(here.get(i), there.get(i));
        difference.addToken(here.get(keys.size() + i), there.get(keys.size() + i));
      }
      long bytes = here.stream().filter(Objects::nonNull).mapToLong(e -> e.value().length()).sum();
      together = bytes <= (long) SMALL_BYTES * keys.size() ? SMALL_PER_READ : KEYS_PER_READ;
      if (difference.bytes >= PAGE_BYTES) {
        apply(difference);
        difference = new Difference(copy);
      }
    }
    apply(difference);
  }

  private void apply(Difference difference) {
    PlacedTable copy = difference.copy;
    try (Lease<StorageEngine> lease = swapping.backends().lease(copy.instance())) {
      // In this order a repetition finds each index entry that has to go: by the copy's old item,
      // or by the new one.
      commit(lease.service(), copy, difference.deletes);
      for (Map.Entry<Integer, List<Entry>> puts : difference.puts.entrySet()) {
        lease.service().load(copy.stored().at(), puts.getKey(), puts.getValue(), Swapping.soon());
      }
    }
  }

  /** The items of some keys, then the tokens, of one instant. */
  private List<Entry> read(PlacedTable table, List<EntryKey> keys) {
    List<ReadKey> wanted = new ArrayList<>();
    for (int space : new int[] {Spaces.ITEMS, Spaces.TOKENS}) {
      keys.forEach(key -> wanted.add(new ReadKey(table.stored().id(), space, key)));
    }
    try (Lease<StorageEngine> lease = swapping.backends().lease(table.instance())) {
      return lease.service().read(List.of(table.stored().at()), wanted, true, Swapping.soon());
    }
  }

  /** Removes dirty keys that were carried over, but for those that were written again since. */
  void clean(PlacedTable source, List<Entry> carried) {
    List<Change> changes = new ArrayList<>();
    for (Entry entry : carried) {
      changes.add(
          Change.delete(
              source.stored().id(),
              Spaces.DIRTY,
              entry.key(),
              Expectation.writtenBy(entry.writeId())));
    }
    try (Lease<StorageEngine> lease = swapping.backends().lease(source.instance())) {
      commit(lease.service(), source, changes);
    }
  }

  /** Applies changes in batches, without those whose expectation is not met. */
  private static void commit(StorageEngine storage, PlacedTable table, List<Change> changes) {
    for (int from = 0; from < changes.size(); from += CHANGES_PER_BATCH) {
      List<Change> left =
          new ArrayList<>(
              changes.subList(from, Math.min(changes.size(), from + CHANGES_PER_BATCH)));
      while (!left.isEmpty()) {
        CommitOutcome outcome =
            Commits.commit(
                storage,
                new Batch(WriteId.fresh(), List.of(table.stored().at()), left),
                Swapping.soon());
        if (outcome instanceof CommitOutcome.Mismatch mismatch) {
          left = without(left, mismatch);
        } else {
          requireApplied(outcome);
          left = List.of();
        }
      }
    }
  }

  private static List<Change> without(List<Change> changes, CommitOutcome.Mismatch mismatch) {
    List<Change> left = new ArrayList<>();
    for (int i = 0; i < changes.size(); i++) {
      if (!mismatch.failed().containsKey(i)) {
        left.add(changes.get(i));
      }
    }
    return left;
  }

  private static void requireApplied(CommitOutcome outcome) {
    if (outcome instanceof CommitOutcome.Stale stale) {
      throw Commits.failure(stale);
    } else if (outcome instanceof CommitOutcome.Transient refused) {
      throw new TransientException(refused.reason());
    } else if (outcome instanceof CommitOutcome.Unknown unknown) {
      // Whoever goes on raises the revision first, so that it takes no effect later.
      throw new OutcomeUnknownException(unknown.reason());
    }
  }

  /** What has to be done to the copy. */
  private static final class Difference {
    private final PlacedTable copy;
    private final List<Change> deletes = new ArrayList<>();

    /** By space: items and tokens before indexes. */
    private final Map<Integer, List<Entry>> puts = new TreeMap<>();

    private long bytes;

    Difference(PlacedTable copy) {
      this.copy = copy;
    }

    void addToken(Entry here, Entry there) {
      if (here != null) {
        put(Spaces.TOKENS, here);
      } else if (there != null) {
        delete(Spaces.TOKENS, there.key());
      }
    }

    void addItem(Entry here, Entry there) {
      if (here != null) {
        put(Spaces.ITEMS, here);
      }
      if (!copy.definition().indexes().isEmpty()) {
        addIndexEntries(here, there);
      }
      if (here == null && there != null) {
        // Last: while the copy has the item, a repetition finds the index entries that have to go.
        delete(Spaces.ITEMS, there.key());
      }
    }

    private void addIndexEntries(Entry here, Entry there) {
      ItemImage now = image(here);
      Map<String, AttributeValue> before = there == null ? null : image(there).attributes();
      for (IndexDefinition index : copy.definition().indexes()) {
        EntryKey old = before == null ? null : IndexEntries.key(index, there.key(), before);
        EntryKey fresh = now == null ? null : IndexEntries.key(index, here.key(), now.attributes());
        if (old != null && !old.equals(fresh)) {
          delete(index.space(), old);
        }
        if (fresh != null) {
          put(
              index.space(),
              new Entry(
                  fresh,
                  here.writeId(),
                  IndexEntries.value(
                      copy.definition(), index, here.key(), fresh, now, here.writeId())));
        }
      }
    }

    private static ItemImage image(Entry item) {
      return item == null
          ? null
          : new ItemImage(
              CanonicalJson.decodeItem(ItemEntry.jsonBytes(item.value())),
              EntryHeader.read(item.value()).size(),
              ItemEntry.jsonBytes(item.value()));
    }

    private void put(int space, Entry entry) {
      puts.computeIfAbsent(space, key -> new ArrayList<>()).add(entry);
      bytes += entry.value().length();
    }

    private void delete(int space, EntryKey key) {
      deletes.add(Change.delete(copy.stored().id(), space, key, Expectation.any()));
    }
  }
}
