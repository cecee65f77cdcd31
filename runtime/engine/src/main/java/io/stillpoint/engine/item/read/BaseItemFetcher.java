package io.stillpoint.engine.item.read;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.catalog.index.IndexEntries;
import io.stillpoint.format.entry.IndexEntry;
import io.stillpoint.protocol.model.StoredItem;
import io.stillpoint.support.concurrent.Stages;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Fetches full items from the table for entries of a local index that does not project all
 * requested attributes.
 */
record BaseItemFetcher(
    ReadSource source, boolean consistent, StorageEngine storage, Deadline deadline) {

  /** Reads the item that each index entry names. An absent item is null. */
  CompletionStage<List<Entry>> fetch(List<Entry> entries) {
    if (entries.isEmpty()) {
      return Stages.completed(List.of());
    }
    return storage.readEach(
        List.of(source.table().at()),
        entries.stream().map(entry -> itemKey(IndexEntry.read(entry.value()))).toList(),
        consistent,
        deadline);
  }

  /**
   * Returns the fetched item for each index entry, or null where the entry has since been removed.
   * Each item is a version that had this entry.
   */
  List<StoredItem> match(List<Entry> entries, List<Entry> items) {
    List<StoredItem> result = new ArrayList<>();
    for (int i = 0; i < entries.size(); i++) {
      Entry item = items.get(i);
      boolean unchanged =
          item != null
              && item.writeId().equals(IndexEntry.read(entries.get(i).value()).baseWriteId());
      StoredItem image = StoredItem.ofNullable(item);
      result.add(
          unchanged
                  || (item != null && image != null && hasEntry(item.key(), image, entries.get(i)))
              ? image
              : null);
    }
    return result;
  }

  /** Returns whether another version of an item has an index entry with the same key. */
  private boolean hasEntry(EntryKey key, StoredItem item, Entry entry) {
    return entry.key().equals(IndexEntries.key(source.requireIndex(), key, item.attributes()));
  }

  private ReadKey itemKey(IndexEntry entry) {
    return new ReadKey(table(), Spaces.ITEMS, entry.baseKey());
  }

  private TableId table() {
    return source.table().id();
  }
}
