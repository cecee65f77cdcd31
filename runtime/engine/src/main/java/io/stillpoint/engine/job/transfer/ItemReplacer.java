package io.stillpoint.engine.job.transfer;

import io.stillpoint.api.error.LimitExceededException;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.engine.item.write.WriteContributors;
import io.stillpoint.format.table.TableDefinition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Replaces items in a copy that clients read, and that only the caller writes to.
 *
 * <p>An {@link EntryLoader} deletes an item's old index entry and then loads the new one, so a
 * query in between finds neither. This class commits both with the item. The items get new write
 * IDs, which is why a swap cannot use it.
 */
final class ItemReplacer {
  /** As many as a transaction has, for which every backend is sized. */
  private static final int ITEMS_PER_BATCH = 100;

  private final TableData copy;
  private final TableDefinition table;
  private final Map<EntryKey, @Nullable Entry> items;

  /** The items of the next batch. The fields below hold its changes, its ID and its size. */
  private final List<EntryKey> buffered = new ArrayList<>();

  private final Map<ReadKey, Change> changes = new LinkedHashMap<>();
  private WriteId writeId = WriteId.fresh();
  private long bytes;

  private ItemReplacer(TableData copy, Map<EntryKey, @Nullable Entry> items) {
    this.copy = copy;
    this.items = items;
    table = copy.copy().definition();
  }

  /** Writes items, and deletes those that are null. Fails like {@link TableData}. */
  static void replace(TableData copy, Map<EntryKey, @Nullable Entry> items) {
    new ItemReplacer(copy, items).write(List.copyOf(items.keySet()));
  }

  private void write(List<EntryKey> keys) {
    copy.lookUp(
        Spaces.ITEMS,
        keys,
        (old, i) -> {
          plan(keys.get(i), old);
          if (buffered.size() >= ITEMS_PER_BATCH || bytes >= TableData.PAGE_BYTES) {
            commit();
          }
        });
    commit();
  }

  private void plan(EntryKey key, @Nullable Entry old) {
    buffered.add(key);
    if (old != null) {
      forEachEntry(
          old,
          (entry, space) ->
              add(Change.delete(table.id(), space, entry.key(), Expectation.any()), key));
    }
    Entry item = items.get(key);
    if (item != null) {
      forEachEntry(
          new Entry(key, writeId, item.value()),
          (entry, space) ->
              add(
                  Change.put(table.id(), space, entry.key(), Expectation.any(), entry.value()),
                  key));
    }
  }

  private void forEachEntry(Entry item, ObjIntConsumer<Entry> action) {
    action.accept(item, Spaces.ITEMS);
    WriteContributors.derive(table, item, action);
  }

  /** Adds a change. A put takes the place of the deletion of the same entry. */
  private void add(Change change, EntryKey item) {
    changes.put(new ReadKey(table.id(), change.space(), change.key()), change.ownedBy(item));
    bytes += change.bytes();
  }

  private void commit() {
    try {
      if (!changes.isEmpty()) {
        copy.commitBatch(writeId, List.copyOf(changes.values()));
      }
    } catch (LimitExceededException tooLarge) {
      if (buffered.size() == 1) {
        load(buffered.get(0));
      } else {
        buffered.forEach(key -> new ItemReplacer(copy, items).write(List.of(key)));
      }
    }
    buffered.clear();
    changes.clear();
    writeId = WriteId.fresh();
    bytes = 0;
  }

  /** Loads an item whose index entries fit no batch, so that it does not block all others. */
  private void load(EntryKey key) {
    EntryLoader loader = new EntryLoader(copy, Spaces.ITEMS, /* overwrites= */ true);
    loader.set(key, items.get(key));
    loader.flush();
  }
}
