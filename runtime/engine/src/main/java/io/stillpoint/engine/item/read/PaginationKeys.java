package io.stillpoint.engine.item.read;

import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.format.entry.IndexEntry;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.protocol.validation.KeyValidation;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts between entry keys and the pagination keys {@code ExclusiveStartKey} and {@code
 * LastEvaluatedKey}. Index keys are not unique, so a pagination key for an index also contains the
 * table's key.
 */
final class PaginationKeys {
  private PaginationKeys() {}

  /**
   * Converts an {@code ExclusiveStartKey} to an entry key, or null to null. The entry need not
   * exist.
   *
   * @throws io.stillpoint.protocol.error.ServiceException VALIDATION if the key does not match the
   *     source's schema
   */
  static @Nullable EntryKey toEntryKey(
      ReadSource source, @Nullable Map<String, AttributeValue> startKey) {
    if (startKey == null) {
      return null;
    }
    KeySchema base = source.table().definition().key();
    KeyValidation.checkStartKey(base, source.isIndex() ? source.key() : null, startKey);
    EntryKey key = ItemEntry.key(base, startKey);
    return source.isIndex() ? IndexEntry.key(source.requireIndex(), key, startKey) : key;
  }

  /** Runs those checks of a start key that DynamoDB runs before it checks the key condition. */
  static void checkFirstAttribute(
      ReadSource source, @Nullable Map<String, AttributeValue> startKey) {
    if (startKey != null) {
      KeyValidation.checkStartKeyBegins(source.key(), source.keyNames().size(), startKey);
    }
  }

  /** Returns the {@code LastEvaluatedKey} for an entry. An index entry must include its value. */
  static Map<String, AttributeValue> fromEntry(ReadSource source, Entry entry) {
    KeySchema base = source.table().definition().key();
    Map<String, AttributeValue> result = new LinkedHashMap<>();
    if (!source.isIndex()) {
      result.putAll(ItemEntry.keyAttributes(base, entry.key()));
      return result;
    }
    IndexEntry index = IndexEntry.read(entry.value());
    result.putAll(ItemEntry.keyAttributes(base, index.baseKey()));
    for (KeyAttribute attribute : source.keyAttributes()) {
      result.computeIfAbsent(attribute.name(), name -> CanonicalJson.attribute(index.json(), name));
    }
    return result;
  }
}
