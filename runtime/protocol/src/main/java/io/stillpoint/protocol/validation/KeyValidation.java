package io.stillpoint.protocol.validation;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.Strings;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.protocol.error.ServiceException;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Validates key values against a key schema: each must be present, of the declared type, non-empty
 * and within its size limit.
 *
 * <p>DynamoDB words these errors differently for each operation, so there is one method per
 * context. Each throws a ValidationException. Thread-safe.
 */
public final class KeyValidation {
  /** Maximum size of a hash key in bytes (Developer Guide, "Quotas"). */
  public static final int MAX_HASH_KEY = 2048;

  /** Maximum size of a range key in bytes (Developer Guide, "Quotas"). */
  public static final int MAX_RANGE_KEY = 1024;

  /** The message for a key with a missing, extra or wrongly typed attribute. */
  public static final String SCHEMA_MISMATCH = "The provided key element does not match the schema";

  /** The message for a batch that names an item twice. */
  public static final String DUPLICATE_KEYS = "Provided list of item keys contains duplicates";

  /** The message for a transaction that names an item twice. */
  public static final String SEVERAL_OPERATIONS =
      "Transaction request cannot include multiple operations on one item";

  private static final String NOT_VALID = "One or more parameter values are not valid. ";
  static final String START_KEY = "The provided starting key is invalid";

  private KeyValidation() {}

  /** Checks that a Key parameter has exactly the schema's attributes. */
  public static void checkKey(KeySchema schema, Map<String, AttributeValue> key) {
    if (key.size() != schema.attributes().size()) {
      throw ServiceException.validation(SCHEMA_MISMATCH);
    }
    for (KeyAttribute attribute : schema.attributes()) {
      checkPart(schema, attribute, key.get(attribute.name()));
    }
  }

  private static void checkPart(
      KeySchema schema, KeyAttribute attribute, @Nullable AttributeValue value) {
    if (value == null || value.type() != attribute.type()) {
      throw ServiceException.validation(SCHEMA_MISMATCH);
    }
    checkValue(schema, attribute, value);
  }

  /** Checks the key attributes of an item in PutItem or in a transaction's Put. */
  public static void checkItem(KeySchema schema, Map<String, AttributeValue> item) {
    for (KeyAttribute attribute : schema.attributes()) {
      AttributeValue value = item.get(attribute.name());
      if (value == null) {
        throw ServiceException.invalidParameter(
            "Missing the key " + attribute.name() + " in the item");
      }
      if (value.type() != attribute.type()) {
        throw ServiceException.invalidParameter(
            "Type mismatch for key "
                + attribute.name()
                + " expected: "
                + attribute.type()
                + " actual: "
                + value.type());
      }
      checkValue(schema, attribute, value);
    }
  }

  /**
   * Checks the key attributes of an item in BatchWriteItem, which reports a generic schema
   * mismatch.
   */
  public static void checkBatchItem(KeySchema schema, Map<String, AttributeValue> item) {
    for (KeyAttribute attribute : schema.attributes()) {
      checkPart(schema, attribute, item.get(attribute.name()));
    }
  }

  /**
   * Checks that an ExclusiveStartKey has exactly the key attributes of the table and the index.
   *
   * @param index the index's key schema, or null when reading the table
   */
  public static void checkStartKey(
      KeySchema table, @Nullable KeySchema index, Map<String, AttributeValue> startKey) {
    HashSet<String> names = new HashSet<>();
    table.attributes().forEach(attribute -> names.add(attribute.name()));
    if (index != null) {
      index.attributes().forEach(attribute -> names.add(attribute.name()));
    }
    if (startKey.size() != names.size()) {
      throw ServiceException.validation(START_KEY);
    }
    if (index != null) {
      index.attributes().forEach(attribute -> checkStartPart(index, attribute, startKey));
    }
    table.attributes().forEach(attribute -> checkStartPart(table, attribute, startKey));
  }

  private static void checkStartPart(
      KeySchema schema, KeyAttribute attribute, Map<String, AttributeValue> startKey) {
    AttributeValue value = startKey.get(attribute.name());
    if (value == null || value.type() != attribute.type()) {
      throw ServiceException.validation(START_KEY);
    }
    try {
      checkValue(schema, attribute, value);
    } catch (ServiceException e) {
      throw ServiceException.validation(START_KEY + ": " + e.getMessage());
    }
  }

  /** Checks the number of attributes in a query's start key, and its first partition attribute. */
  public static void checkStartKeyBegins(
      KeySchema read, int attributes, Map<String, AttributeValue> startKey) {
    if (startKey.size() != attributes) {
      throw ServiceException.validation(START_KEY);
    }
    checkStartPart(read, read.attributes().getFirst(), startKey);
  }

  /** Throws a ValidationException with the given message if two keys are equal. */
  public static void checkDistinct(Collection<?> keys, String message) {
    if (new HashSet<>(keys).size() < keys.size()) {
      throw ServiceException.validation(message);
    }
  }

  private static void checkValue(KeySchema schema, KeyAttribute attribute, AttributeValue value) {
    if (length(value) == 0) {
      throw new EmptyKeyException(NOT_VALID + emptyText(value) + " Key: " + attribute.name());
    }
    checkLength(schema.partition().contains(attribute), value);
  }

  private static String emptyText(AttributeValue value) {
    return "The AttributeValue for a key attribute cannot contain an empty "
        + (value.type() == AttributeValue.Type.S ? "string" : "binary")
        + " value.";
  }

  /** Returns whether a value is short enough for a partition key. */
  public static boolean fitsPartitionKey(AttributeValue value) {
    return length(value) <= MAX_HASH_KEY;
  }

  /** Returns the error for a query whose filter, given in a parameter, names a key attribute. */
  public static ServiceException keyInFilter(String parameter, String attribute) {
    return ServiceException.validation(
        parameter
            + " can only contain non-primary key attributes: Primary key attribute: "
            + attribute);
  }

  /** Checks that a value is short enough for a partition key, or else for a sort key. */
  public static void checkLength(boolean hash, AttributeValue value) {
    if (hash && !fitsPartitionKey(value)) {
      throw ServiceException.invalidParameter(
          "Size of hashkey has exceeded the maximum size limit of" + MAX_HASH_KEY + " bytes");
    }
    if (!hash && length(value) > MAX_RANGE_KEY) {
      throw ServiceException.invalidParameter(
          "Aggregated size of all range keys has exceeded the size limit of "
              + MAX_RANGE_KEY
              + " bytes");
    }
  }

  /**
   * Returns a key value's size in bytes. A number counts as 1, as it cannot be empty or too long.
   */
  private static int length(AttributeValue value) {
    if (value instanceof AttributeValue.S s) {
      return Strings.utf8Length(s.value());
    }
    return value instanceof AttributeValue.B b ? b.value().length() : 1;
  }
}
