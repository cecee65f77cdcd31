package io.stillpoint.engine.dynamodb.capacity;

import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.engine.index.IndexEntries;
import io.stillpoint.engine.model.StoredItem;
import io.stillpoint.engine.write.Written;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.ItemSize;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.TableDefinition;
import java.util.Map;

/**
 * What a write of one item consumes on the table and on each of its indexes (Amazon DynamoDB
 * Developer Guide, "Using global secondary indexes: Write capacity units"): the larger of the old
 * and the new size; on an index one write where an entry appears, goes or shows something else, two
 * where it moves to another key, none where it shows the same. A transaction counts twice on the
 * table alone, since indexes follow it by plain writes (other servers that were held against the
 * service say so too).
 */
final class WriteCapacity {
  private WriteCapacity() {}

  /**
   * Adds a write.
   *
   * @param old the item before; null if none
   * @param item the item after; null if none
   */
  static void add(ConsumedCapacity capacity, CapacityUnits.Access access, Written write) {
    TableDefinition table = write.table().definition();
    capacity.add(null, access, Math.max(size(write.oldImage()), size(write.newImage())));
    for (IndexDefinition index : table.maintainedIndexes()) {
      Shown before = shown(table, index, write.key(), write.oldImage());
      Shown after = shown(table, index, write.key(), write.newImage());
      if (before != null && after != null && before.key.equals(after.key)) {
        if (!before.attributes.equals(after.attributes)) {
          capacity.add(
              index,
              CapacityUnits.Access.WRITE,
              Math.max(ItemSize.of(before.attributes), ItemSize.of(after.attributes)));
        }
      } else {
        if (before != null) {
          capacity.add(index, CapacityUnits.Access.WRITE, ItemSize.of(before.attributes));
        }
        if (after != null) {
          capacity.add(index, CapacityUnits.Access.WRITE, ItemSize.of(after.attributes));
        }
      }
    }
  }

  /** An item's entry in an index. */
  private record Shown(EntryKey key, Map<String, AttributeValue> attributes) {}

  private static Shown shown(
      TableDefinition table, IndexDefinition index, EntryKey baseKey, StoredItem item) {
    EntryKey key = item == null ? null : IndexEntries.key(index, baseKey, item.attributes());
    return key == null
        ? null
        : new Shown(key, IndexEntries.projected(table, index, item.attributes()));
  }

  private static long size(StoredItem item) {
    return item == null ? 0 : item.size();
  }
}
