package io.stillpoint.engine.dynamodb.capacity;

import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.engine.catalog.index.IndexEntries;
import io.stillpoint.engine.catalog.index.Vectors;
import io.stillpoint.engine.item.write.WriteResult;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.model.StoredItem;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Computes the capacity that one item write consumes (Amazon DynamoDB Developer Guide, "Using
 * global secondary indexes: Write capacity units").
 *
 * <p>The table is charged for the larger of the old and new image. An index is charged one write if
 * its entry is added, removed or changed, and two if the entry moves to another key. A transaction
 * doubles only the table's charge, because DynamoDB updates indexes with ordinary writes.
 */
public final class WriteCapacity {
  private WriteCapacity() {}

  /**
   * Returns the half units that a write consumed on the table and its local indexes.
   *
   * @param globalIndexes receives the name and the half units of each global index that changed
   */
  public static long halfUnits(
      CapacityUnits.Access access, WriteResult write, BiConsumer<String, Long> globalIndexes) {
    ConsumedCapacity capacity = new ConsumedCapacity("");
    add(capacity, access, write);
    return capacity.split(globalIndexes);
  }

  static void add(ConsumedCapacity capacity, CapacityUnits.Access access, WriteResult write) {
    TableDefinition table = write.table().definition();
    capacity.add(
        null, access, Math.max(size(table, write.oldImage()), size(table, write.newImage())));
    for (IndexDefinition index : table.maintainedIndexes()) {
      ProjectedEntry before = entryOf(table, index, write.key(), write.oldImage());
      ProjectedEntry after = entryOf(table, index, write.key(), write.newImage());
      if (before != null && after != null && before.key.equals(after.key)) {
        if (!before.item.json().equals(after.item.json())) {
          capacity.add(
              index, CapacityUnits.Access.WRITE, Math.max(before.item.size(), after.item.size()));
        }
      } else {
        if (before != null) {
          capacity.add(index, CapacityUnits.Access.WRITE, before.item.size());
        }
        if (after != null) {
          capacity.add(index, CapacityUnits.Access.WRITE, after.item.size());
        }
      }
    }
  }

  /** The key and projected attributes of an item's index entry. */
  private record ProjectedEntry(EntryKey key, StoredItem item) {}

  /** Returns an item's entry in an index, or null if the item is null or not indexed. */
  private static @Nullable ProjectedEntry entryOf(
      TableDefinition table, IndexDefinition index, EntryKey baseKey, @Nullable StoredItem item) {
    EntryKey key = item == null ? null : IndexEntries.key(table, index, baseKey, item);
    return item == null || key == null
        ? null
        : new ProjectedEntry(key, IndexEntries.projected(table, index, item));
  }

  private static long size(TableDefinition table, @Nullable StoredItem item) {
    return item == null ? 0 : Vectors.billedSize(table, item);
  }
}
