package io.stillpoint.engine.expression;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.format.item.AttributeValue;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The per-attribute conditions of a KeyConditionExpression, not yet matched against a key schema.
 * DynamoDB validates the whole request before it looks up the table, so the schema is applied
 * later.
 */
public final class KeyConditions {
  private final Map<String, RangeCondition> byAttribute;

  KeyConditions(Map<String, RangeCondition> byAttribute) {
    this.byAttribute = Collections.unmodifiableMap(new LinkedHashMap<>(byAttribute));
  }

  /**
   * Matches the conditions against the key schema of a table or index.
   *
   * @param range the range key attribute, or null if the schema has none
   * @throws ServiceException if the conditions do not match the schema
   */
  public KeyCondition forKey(KeyAttribute hash, KeyAttribute range) {
    if (byAttribute.size() > 2) {
      throw ServiceException.validation(
          "The number of query conditions ("
              + byAttribute.size()
              + ") exceeds the number of key attributes defined in the schema ("
              + (range == null ? 1 : 2)
              + ")");
    }
    if (range == null && byAttribute.size() > 1) {
      throw ServiceException.validation("Query key condition not supported");
    }
    RangeCondition hashCondition = condition(hash);
    if (hashCondition == null) {
      throw missing(hash);
    }
    if (hashCondition.operator() != RangeCondition.Operator.EQUAL) {
      throw ServiceException.validation("Query key condition not supported");
    }
    RangeCondition rangeCondition = range == null ? null : condition(range);
    if (rangeCondition == null && byAttribute.size() > 1) {
      throw missing(range);
    }
    return new KeyCondition(hashCondition.operands().get(0), rangeCondition);
  }

  private RangeCondition condition(KeyAttribute key) {
    RangeCondition condition = byAttribute.get(key.name());
    if (condition != null) {
      condition.operands().forEach(operand -> check(key, operand));
    }
    return condition;
  }

  private static void check(KeyAttribute key, AttributeValue operand) {
    if (operand.type() != key.type()) {
      throw ServiceException.invalidParameter(
          "Condition parameter type does not match" + " schema type");
    }
    boolean emptyString = operand instanceof AttributeValue.S s && s.value().isEmpty();
    boolean emptyBinary = operand instanceof AttributeValue.B b && b.value().equals(Bytes.EMPTY);
    if (emptyString || emptyBinary) {
      throw ServiceException.validation(
          "One or more parameter values are not valid. The AttributeValue for a key attribute"
              + " cannot contain an empty "
              + (emptyString ? "string" : "binary")
              + " value. Key: "
              + key.name());
    }
  }

  private static ServiceException missing(KeyAttribute key) {
    return ServiceException.validation("Query condition missed key schema element: " + key.name());
  }
}
