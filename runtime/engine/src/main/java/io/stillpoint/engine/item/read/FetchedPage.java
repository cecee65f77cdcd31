package io.stillpoint.engine.item.read;

import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.engine.catalog.index.IndexEntries;
import io.stillpoint.format.entry.IndexEntry;
import io.stillpoint.protocol.model.StoredItem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A page of a local index, and the items that were fetched for it afterward.
 *
 * <p>Suppose an item's index key changes from 20 to 6 between the two reads. The version with 20 is
 * gone, so the item is returned at position 6. Reading the index again instead might never succeed
 * in a busy partition.
 *
 * @param range the range with which the page begins
 * @param entries those of the page's entries whose items were fetched
 * @param items the item of each of those entries; null if it is absent
 */
record FetchedPage(
    ReadSource source, KeyRange range, Page page, List<Entry> entries, List<Entry> items) {

  /** An item, and the index entry of that version. */
  record Row(Entry entry, StoredItem item) {}

  /** Returns the items that still belong in this page, in the order of the range. */
  List<Row> rows() {
    List<Row> rows = new ArrayList<>();
    // A page that is not of one instant can have both entries of an item that has moved.
    Set<EntryKey> seen = new HashSet<>();
    for (int i = 0; i < entries.size(); i++) {
      Entry item = items.get(i);
      Row row = item != null && seen.add(item.key()) ? currentRow(entries.get(i), item) : null;
      if (row != null) {
        rows.add(row);
      }
    }
    // An item never leaves its partition, and only the backend knows the order of partitions.
    Comparator<Row> byKey = Comparator.comparing(row -> row.entry().key(), orderInPartition());
    return rows.stream()
        .collect(
            Collectors.groupingBy(
                row -> row.entry().key().partition(), LinkedHashMap::new, Collectors.toList()))
        .values()
        .stream()
        .flatMap(partition -> partition.stream().sorted(byKey))
        .toList();
  }

  /** Returns null if the item has left the page. */
  private @Nullable Row currentRow(Entry entry, Entry item) {
    StoredItem image = StoredItem.of(item);
    if (item.writeId().equals(IndexEntry.read(entry.value()).baseWriteId())) {
      return new Row(entry, image);
    }
    EntryKey key =
        IndexEntries.key(source.table().definition(), source.requireIndex(), item.key(), image);
    if (key == null || !isInRange(key) || isInLaterPage(key)) {
      return null;
    }
    var value =
        IndexEntries.value(
            source.table().definition(),
            source.requireIndex(),
            item.key(),
            key,
            image,
            item.writeId());
    return new Row(new Entry(key, item.writeId(), value), image);
  }

  private boolean isInRange(EntryKey key) {
    return range instanceof KeyRange.OfPartition query
        ? query.sorts().contains(key.sort())
        : !precedesInPartition(key, range.first());
  }

  private boolean isInLaterPage(EntryKey key) {
    return page.more() && precedesInPartition(page.entries().getLast().key(), key);
  }

  private boolean precedesInPartition(EntryKey first, EntryKey second) {
    return first.partition().equals(second.partition())
        && orderInPartition().compare(first, second) < 0;
  }

  private Comparator<EntryKey> orderInPartition() {
    return range.backwards() ? Comparator.reverseOrder() : Comparator.naturalOrder();
  }
}
