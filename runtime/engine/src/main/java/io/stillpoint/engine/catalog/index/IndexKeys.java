package io.stillpoint.engine.catalog.index;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.Strings;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.ReferencedAttributes;
import io.stillpoint.protocol.validation.EmptyKeyException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Validates index key attributes. DynamoDB rejects a write with an invalid key for an ACTIVE index.
 * Items that get such a key before then are stored, and omitted from the index (Amazon DynamoDB
 * Developer Guide, "Detecting and correcting index key violations").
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

  /** Returns whether an item has valid values for an index's key attributes and vector. */
  static boolean isIndexed(IndexDefinition index, Map<String, AttributeValue> item) {
    return hasValidKey(index, item)
        && (index.vector() == null || Vectors.hasVector(index.vector(), item));
  }

  /** Returns whether an item has valid values for all key attributes of an index. */
  public static boolean hasValidKey(IndexDefinition index, Map<String, AttributeValue> item) {
    return hasValidKey(index.key().partition(), MAX_HASH_BYTES, item)
        && hasValidKey(index.key().sort(), MAX_RANGE_BYTES, item);
  }

  private static boolean hasValidKey(
      List<KeyAttribute> attributes, int maxBytes, Map<String, AttributeValue> item) {
    int total = 0;
    for (KeyAttribute attribute : attributes) {
      AttributeValue value = item.get(attribute.name());
      int bytes = value == null || value.type() != attribute.type() ? 0 : keyLength(value);
      if (bytes == 0) {
        return false;
      }
      total += bytes;
    }
    return total <= maxBytes;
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
    check(table, item, null);
  }

  /**
   * Validates the index key attributes that an update sets, and the types of those that it keeps,
   * using DynamoDB's messages for updates.
   */
  public static void checkUpdated(
      TableDefinition table, Map<String, AttributeValue> item, Set<String> updated) {
    check(table, item, updated);
  }

  /** Validates the attributes named in {@code updated}, or all of them if it is null. */
  private static void check(
      TableDefinition table, Map<String, AttributeValue> item, @Nullable Set<String> updated) {
    try {
      table.maintainedIndexes().forEach(index -> check(table, index, item, updated));
    } catch (ServiceException e) {
      // If several indexes reject the item, DynamoDB reports the first in name order.
      table.maintainedIndexes().stream()
          .sorted(Comparator.comparing(IndexDefinition::name))
          .forEach(index -> check(table, index, item, updated));
      throw e;
    }
  }

  private static void check(
      TableDefinition table,
      IndexDefinition index,
      Map<String, AttributeValue> item,
      @Nullable Set<String> updated) {
    if (acceptsAnyKey(table, index)) {
      return;
    }
    if (index.vector() != null) {
      Vectors.check(index.name(), index.vector(), item, updated);
    }
    if (checkedLength(index, index.key().partition(), item, updated) > MAX_HASH_BYTES) {
      throw ServiceException.invalidParameter(
          "Size of hashkey has exceeded the maximum size limit of2048 bytes");
    }
    if (checkedLength(index, index.key().sort(), item, updated) > MAX_RANGE_BYTES) {
      throw ServiceException.invalidParameter(
          "Aggregated size of all range keys has exceeded the size limit of 1024 bytes");
    }
  }

  /**
   * Returns whether a global index is still being added. The indexes of a new table get no
   * backfill, and an import into that table reports invalid keys.
   */
  private static boolean acceptsAnyKey(TableDefinition table, IndexDefinition index) {
    return index.status() == IndexStatus.CREATING
        && index.kind() == IndexDefinition.Kind.GLOBAL
        && table.status() != TableStatus.CREATING;
  }

  /**
   * Validates a partition or sort key and returns its total length, or 0 if the write sets none of
   * its attributes.
   */
  private static int checkedLength(
      IndexDefinition index,
      List<KeyAttribute> attributes,
      Map<String, AttributeValue> item,
      @Nullable Set<String> updated) {
    int total = 0;
    boolean written = false;
    for (KeyAttribute attribute : attributes) {
      AttributeValue value = item.get(attribute.name());
      if (value != null) {
        total += keyLength(value);
        if (updated == null || updated.contains(attribute.name())) {
          checkValue(index, attribute, value, updated != null);
          written = true;
        } else if (value.type() != attribute.type() && index.status() != IndexStatus.CREATING) {
          throw ServiceException.validation(
              "The update expression attempted to update the secondary index key to unsupported type");
        }
      }
    }
    return written ? total : 0;
  }

  private static void checkValue(
      IndexDefinition index, KeyAttribute attribute, AttributeValue value, boolean updated) {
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
    if (keyLength(value) == 0) {
      throw emptyKeyError(
          index, attribute, value instanceof AttributeValue.S ? "string" : "binary", updated);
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
