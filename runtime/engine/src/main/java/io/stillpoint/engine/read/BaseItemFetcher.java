package io.stillpoint.engine.read;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.model.StoredItem;
import io.stillpoint.format.entry.IndexEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * Fetches full items from the table for entries of a local index that does not project all
 * requested attributes.
 */
record BaseItemFetcher(
    ReadSource source, boolean consistent, StorageEngine storage, Deadline deadline) {

  /**
   * Returns the item for each index entry, or null where the entry has since been removed. Each
   * item is a version that had this entry.
   */
  List<StoredItem> fetch(List<Entry> entries) {
    if (entries.isEmpty()) {
      return List.of();
    }
    List<IndexEntry> parsed =
        entries.stream().map(entry -> IndexEntry.read(entry.value())).toList();
    List<Entry> items = read(parsed.stream().map(this::itemKey).toList());
    List<StoredItem> result = new ArrayList<>();
    for (int i = 0; i < entries.size(); i++) {
      Entry item = items.get(i);
      boolean unchanged = item != null && item.writeId().equals(parsed.get(i).baseWriteId());
      result.add(StoredItem.of(unchanged ? item : rereadAtomically(entries.get(i), parsed.get(i))));
    }
    return result;
  }

  /**
   * Rereads an index entry and its item atomically, because the item changed after the entry was
   * read.
   */
  private Entry rereadAtomically(Entry entry, IndexEntry parsed) {
    List<Entry> both =
        read(List.of(new ReadKey(table(), source.space(), entry.key()), itemKey(parsed)));
    return both.get(0) == null ? null : both.get(1);
  }

  private List<Entry> read(List<ReadKey> keys) {
    return storage.read(List.of(source.table().at()), keys, consistent, deadline);
  }

  private ReadKey itemKey(IndexEntry entry) {
    return new ReadKey(table(), Spaces.ITEMS, entry.baseKey());
  }

  private TableId table() {
    return source.table().id();
  }
}
