package io.stillpoint.engine.item.read;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.catalog.index.IndexKeys;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.expression.Condition;
import io.stillpoint.protocol.expression.Projection;
import io.stillpoint.protocol.expression.Weighted;
import io.stillpoint.protocol.model.StoredItem;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.protocol.validation.KeyValidation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A read of items of one table by primary key.
 *
 * @param filter the rest of a SELECT statement's WHERE clause; null to accept any item
 * @param projection null for all attributes
 * @param consistent whether the read is strongly consistent
 */
public record KeyLookup(
    TableRef table,
    List<Map<String, AttributeValue>> keys,
    @Nullable Condition filter,
    @Nullable Projection projection,
    boolean consistent) {
  /** Creates a lookup without a filter. */
  public KeyLookup(
      TableRef table,
      List<Map<String, AttributeValue>> keys,
      @Nullable Projection projection,
      boolean consistent) {
    this(table, keys, null, projection, consistent);
  }

  /** Validates the lookup against the table's schema and encodes its keys. */
  List<ReadKey> encode(TableHandle handle) {
    TableDefinition definition = handle.definition();
    List<ReadKey> encoded = new ArrayList<>(keys.size());
    for (Map<String, AttributeValue> key : keys) {
      KeyValidation.checkKey(definition.key(), key);
      encoded.add(new ReadKey(handle.id(), Spaces.ITEMS, ItemEntry.key(definition.key(), key)));
    }
    if (projection != null) {
      IndexKeys.requireScalarKeys(definition, projection.attributes());
    }
    return encoded;
  }

  KeyLookup slice(int from, int count) {
    return new KeyLookup(table, keys.subList(from, from + count), filter, projection, consistent);
  }

  long weight() {
    return Weighted.ofRead(filter, projection);
  }

  /** Filters and projects the item of an entry, which is null if the item does not exist. */
  ReadItem evaluate(@Nullable Entry entry, Deadline deadline) {
    StoredItem item = StoredItem.ofNullable(entry);
    return item == null || filter == null || filter.test(item.json(), deadline)
        ? ReadItem.of(item, projection, deadline)
        : new ReadItem(null, item.size());
  }
}
