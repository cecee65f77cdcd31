package io.stillpoint.engine.index;

import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.expression.ReferencedAttributes;
import io.stillpoint.engine.validation.EmptyKeyException;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.Strings;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.TableDefinition;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Validates index key attributes. DynamoDB rejects a write with an invalid index key, but omits
 * existing items with such a key from a new index (Amazon DynamoDB Developer Guide, "Detecting and
 * correcting index key violations").
 */
public final class IndexKeys {
  /** Maximum length of a partition key; the same as for tables. */
  static final int MAX_HASH_BYTES = 2048;

  /** Maximum length of a sort key; the same as for tables. */
  static final int MAX_RANGE_BYTES = 1024;

  private IndexKeys() {}

  /**
   * Rejects an expression that uses a key attribute of the table or of an index as a map or list.
   */
  public static void requireScalarKeys(TableDefinition table, ReferencedAttributes attributes) {
    if (attributes.nested().isEmpty()) {
      return;
    }
    attributes.requireScalar(names(table.key()), "Key");
    for (IndexDefinition index : table.maintainedIndexes()) {
      attributes.requireScalar(names(index.key()), "IndexKey");
    }
  }

  private static List<String> names(KeySchema key) {
    return key.attributes().stream().map(KeyAttribute::name).toList();
  }

  /** Returns whether an item has valid values for all key attributes of an index. */
  static boolean isIndexed(IndexDefinition index, Map<String, AttributeValue> item) {
    KeyAttribute range = index.key().range();
    return hasValidKey(index.key().hash(), MAX_HASH_BYTES, item)
        && (range == null || hasValidKey(range, MAX_RANGE_BYTES, item));
  }

  private static boolean hasValidKey(
      KeyAttribute attribute, int maxBytes, Map<String, AttributeValue> item) {
    AttributeValue value = item.get(attribute.name());
    if (value == null || value.type() != attribute.type()) {
      return false;
    }
    int bytes = keyLength(value);
    return bytes > 0 && bytes <= maxBytes;
  }

  /**
   * Returns the length in bytes that key limits apply to. Numbers have no such limit and count as
   * 1.
   */
  private static int keyLength(AttributeValue value) {
    if (value instanceof AttributeValue.S s) {
      return Math.toIntExact(Strings.utf8Length(s.value()));
    }
    return value instanceof AttributeValue.B b ? b.value().length() : 1;
  }

  /**
   * Validates the index key attributes that an item contains.
   *
   * @throws ServiceException VALIDATION, with DynamoDB's message
   */
  public static void check(TableDefinition table, Map<String, AttributeValue> item) {
    check(table, item, false);
  }

  /**
   * Validates the index key attributes that an update sets, using DynamoDB's messages for updates.
   */
  public static void checkUpdated(TableDefinition table, Map<String, AttributeValue> touched) {
    check(table, touched, true);
  }

  private static void check(
      TableDefinition table, Map<String, AttributeValue> item, boolean updated) {
    try {
      table.maintainedIndexes().forEach(index -> check(index, item, updated));
    } catch (ServiceException e) {
      // If several indexes reject the item, DynamoDB reports the first in name order.
      table.maintainedIndexes().stream()
          .sorted(Comparator.comparing(IndexDefinition::name))
          .forEach(index -> check(index, item, updated));
      throw e;
    }
  }

  private static void check(
      IndexDefinition index, Map<String, AttributeValue> item, boolean updated) {
    check(index, index.key().hash(), true, item, updated);
    if (index.key().hasRange()) {
      check(index, index.key().range(), false, item, updated);
    }
  }

  private static void check(
      IndexDefinition index,
      KeyAttribute attribute,
      boolean hash,
      Map<String, AttributeValue> item,
      boolean updated) {
    AttributeValue value = item.get(attribute.name());
    if (value == null) {
      return;
    }
    if (value.type() != attribute.type()) {
      throw ServiceException.invalidParameter(
          "Type mismatch for Index Key "
              + attribute.name()
              + " Expected: "
              + attribute.type()
              + " Actual: "
              + value.type()
              + " IndexName: "
              + index.name());
    }
    int bytes = keyLength(value);
    if (bytes == 0) {
      throw emptyKeyError(
          index, attribute, value instanceof AttributeValue.S ? "string" : "binary", updated);
    }
    if (bytes > (hash ? MAX_HASH_BYTES : MAX_RANGE_BYTES)) {
      throw ServiceException.invalidParameter(
          hash
              ? "Size of hashkey has exceeded the" + " maximum size limit of2048 bytes"
              : "Aggregated size of all range keys has" + " exceeded the size limit of 1024 bytes");
    }
  }

  private static EmptyKeyException emptyKeyError(
      IndexDefinition index, KeyAttribute attribute, String type, boolean updated) {
    String subject =
        updated
            ? "The update expression attempted to update a secondary index key to a value that is"
            : "A value specified for a secondary index key is";
    String location = " IndexName: " + index.name() + ", IndexKey: " + attribute.name();
    return new EmptyKeyException(
        "One or more parameter values are not valid. "
            + subject
            + " not supported. The AttributeValue for a key attribute cannot contain an empty "
            + type
            + " value."
            + (updated ? "" : location));
  }
}
