package io.stillpoint.engine.catalog.index;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.format.entry.IndexEntry;
import io.stillpoint.format.entry.VectorEntry;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import io.stillpoint.format.item.ItemSize;
import io.stillpoint.format.key.KeyCodec;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.Projection;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.model.StoredItem;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Computes the secondary index entries of an item. Writes, backfills and swaps all use this class,
 * so they produce identical entries.
 *
 * <p>Indexes are sparse: an item has no entry if an index key attribute is missing or invalid (see
 * {@link IndexKeys}). An entry records the write ID of the item version it was derived from.
 */
public final class IndexEntries {
  private IndexEntries() {}

  /**
   * Computes the index changes for one item write. The changes are unconditional, so the caller
   * must commit them with an item change that expects {@code old}, at the revision of {@code
   * table}.
   *
   * @param old the stored item, or null if there is none
   * @param item the new item, or null for a delete
   * @param writeId the write ID of the batch
   * @param out receives each change
   */
  public static void changes(
      TableDefinition table,
      EntryKey baseKey,
      @Nullable StoredItem old,
      @Nullable StoredItem item,
      WriteId writeId,
      Consumer<Change> out) {
    List<IndexDefinition> indexes = table.maintainedIndexes();
    if (indexes.isEmpty()) {
      return;
    }
    Bytes digest = KeyCodec.digest(baseKey);
    Set<String> names = namedAttributes(table, indexes);
    Map<String, AttributeValue> oldKeys = old == null ? null : old.attributes(names);
    Map<String, AttributeValue> newKeys = item == null ? null : item.attributes(names);
    for (IndexDefinition index : indexes) {
      EntryKey before = oldKeys == null ? null : key(index, baseKey, digest, oldKeys);
      EntryKey after = newKeys == null ? null : key(index, baseKey, digest, newKeys);
      if (before != null && !before.equals(after)) {
        out.accept(Change.delete(table.id(), index.space(), before, Expectation.any()));
      }
      if (item != null && after != null) {
        out.accept(
            Change.put(
                table.id(),
                index.space(),
                after,
                Expectation.any(),
                value(table, index, baseKey, after, item, writeId)));
      }
    }
  }

  /**
   * Returns a new set of the attributes that some of a table's indexes name: keys, vectors and the
   * lists of projections. Ask an item for those of all indexes first, so that it is scanned once.
   */
  public static Set<String> namedAttributes(TableDefinition table, List<IndexDefinition> indexes) {
    Set<String> names = new HashSet<>();
    for (IndexDefinition index : indexes) {
      table.key().attributes().forEach(attribute -> names.add(attribute.name()));
      index.attributes().forEach(attribute -> names.add(attribute.name()));
      names.addAll(index.projection().nonKeyAttributes());
      if (index.vector() != null) {
        names.add(index.vector().attribute());
      }
    }
    return names;
  }

  /** Returns the key of an item's index entry, or null if the item is not in the index. */
  public static @Nullable EntryKey key(
      TableDefinition table, IndexDefinition index, EntryKey baseKey, StoredItem item) {
    return key(index, baseKey, KeyCodec.digest(baseKey), namedBy(table, index, item));
  }

  private static Map<String, AttributeValue> namedBy(
      TableDefinition table, IndexDefinition index, StoredItem item) {
    return item.attributes(namedAttributes(table, List.of(index)));
  }

  private static @Nullable EntryKey key(
      IndexDefinition index, EntryKey baseKey, Bytes baseDigest, Map<String, AttributeValue> item) {
    return IndexKeys.isIndexed(index, item)
        ? IndexEntry.key(index, baseKey, baseDigest, item)
        : null;
  }

  /**
   * Encodes the value of an item's index entry.
   *
   * @param key the result of {@link #key}
   * @param writeId the write ID of the item
   */
  public static Bytes value(
      TableDefinition table,
      IndexDefinition index,
      EntryKey baseKey,
      EntryKey key,
      StoredItem item,
      WriteId writeId) {
    StoredItem projected = projected(table, index, item);
    int size = Math.toIntExact(projected.size());
    if (index.vector() != null) {
      Map<String, AttributeValue> rest = new HashMap<>(projected.attributes());
      Bytes vector =
          ((AttributeValue.B) requireNonNull(rest.remove(index.vector().attribute()))).value();
      return VectorEntry.value(
          new IndexEntry(baseKey, writeId, CanonicalJson.encode(rest)).value(key, size), vector);
    }
    return new IndexEntry(baseKey, writeId, projected.json()).value(key, size);
  }

  /**
   * Returns the attributes that an index stores: table keys, index keys and projected attributes. A
   * vector is given as the binary value of its floats, which is also how DynamoDB sizes it.
   *
   * @param item must be in the index
   */
  public static StoredItem projected(
      TableDefinition table, IndexDefinition index, StoredItem item) {
    boolean all = index.projection().type() == Projection.Type.ALL;
    if (all && index.vector() == null) {
      return item;
    }
    Map<String, AttributeValue> projected =
        new HashMap<>(all ? item.attributes() : namedBy(table, index, item));
    if (index.vector() != null) {
      String name = index.vector().attribute();
      AttributeValue.L vector = (AttributeValue.L) requireNonNull(projected.get(name));
      projected.put(name, AttributeValue.b(VectorEntry.encode(vector.values())));
    }
    return StoredItem.of(projected);
  }

  /**
   * Returns whether an item and its local index entries together exceed the 400 KB item limit,
   * which is how DynamoDB applies that limit.
   */
  public static boolean exceedsItemSizeLimit(TableDefinition table, StoredItem item) {
    if (item.size() * (1L + table.indexes().size()) <= ItemSize.MAX_ITEM_SIZE) {
      return false;
    }
    long total = item.size();
    for (IndexDefinition index : table.indexes()) {
      if (index.kind() == IndexDefinition.Kind.LOCAL
          && IndexKeys.isIndexed(index, namedBy(table, index, item))) {
        total += projected(table, index, item).size();
      }
    }
    return total > ItemSize.MAX_ITEM_SIZE;
  }
}
