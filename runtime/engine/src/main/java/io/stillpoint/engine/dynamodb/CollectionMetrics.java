package io.stillpoint.engine.dynamodb;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.item.read.CollectionSizes;
import io.stillpoint.engine.item.write.WriteResult;
import io.stillpoint.format.key.KeyCodec;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.TableRef;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/**
 * Collects the item collections that a request wrote to, and writes the response's {@code
 * ItemCollectionMetrics} member. Not thread-safe.
 */
public final class CollectionMetrics {
  private static final long GIGABYTE = 1L << 30;

  private final CollectionSizes sizes;

  /** The collections, by table and partition key. */
  private final Map<TableRef, Map<Bytes, CollectionSizes.Key>> tables = new LinkedHashMap<>();

  private final IdentityHashMap<CollectionSizes.Key, OptionalLong> estimates =
      new IdentityHashMap<>();

  public CollectionMetrics(CollectionSizes sizes) {
    this.sizes = sizes;
  }

  /** Adds the collection of a written item. */
  public void add(TableRef table, WriteResult write) {
    add(table, write.table().definition(), write.key());
  }

  /** Adds the collection of the item with a key. Only tables with a local index report one. */
  public void add(TableRef table, TableDefinition definition, EntryKey item) {
    if (definition.indexes().stream()
        .anyMatch(index -> index.kind() == IndexDefinition.Kind.LOCAL)) {
      tables
          .computeIfAbsent(table, key -> new LinkedHashMap<>())
          .put(item.partition(), new CollectionSizes.Key(definition, item.partition()));
    }
  }

  /** Estimates the sizes of the added collections, which must precede writing them. Never fails. */
  public CompletionStage<?> measure(CallContext context) {
    List<CollectionSizes.Key> keys = new ArrayList<>();
    tables.values().forEach(collections -> keys.addAll(collections.values()));
    return sizes
        .estimate(keys, context)
        .thenAccept(bytes -> {
          for (int i = 0; i < keys.size(); i++) {
            estimates.put(keys.get(i), bytes.get(i));
          }
        });
  }

  public boolean isEmpty() {
    return tables.isEmpty();
  }

  /** Writes the member for a single-item write, if its table reports collections. */
  public void writeSingle(JsonWriter out) {
    tables.values().forEach(collections -> write(out.name("ItemCollectionMetrics"), collections));
  }

  /** Writes the member for a batch or transaction: an array of collections for each table. */
  public void writeByTable(JsonWriter out) {
    out.name("ItemCollectionMetrics").object();
    tables.forEach((table, collections) -> {
      write(out.name(table.requested()).array(), collections);
      out.endArray();
    });
    out.endObject();
  }

  private void write(JsonWriter out, Map<Bytes, CollectionSizes.Key> collections) {
    for (CollectionSizes.Key collection : collections.values()) {
      KeyAttribute hash = collection.table().key().hash();
      Bytes partition = collection.partition();
      out.object().name("ItemCollectionKey").object();
      out.name(hash.name()).value(KeyCodec.decode(hash.type(), partition)).endObject();
      // The API Reference makes the estimate optional.
      OptionalLong bytes = requireNonNull(estimates.get(collection));
      if (bytes.isPresent()) {
        long low = bytes.getAsLong() / GIGABYTE;
        out.name("SizeEstimateRangeGB").array();
        out.value(new BigDecimal(low + ".0")).value(new BigDecimal(low + 1 + ".0")).endArray();
      }
      out.endObject();
    }
  }
}
