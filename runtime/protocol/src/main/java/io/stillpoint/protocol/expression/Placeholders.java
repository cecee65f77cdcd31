package io.stillpoint.protocol.expression;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.error.ServiceException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Holds a request's ExpressionAttributeNames and ExpressionAttributeValues and tracks which have
 * been used. Bind every expression of the request, then call {@link #requireAllUsed}.
 *
 * <p>Not thread-safe: create one per request.
 */
public final class Placeholders {
  private final Map<String, String> names;
  private final Map<String, AttributeValue> values;
  private final Set<String> unusedNames;
  private final Set<String> unusedValues;

  /**
   * Wraps validated placeholder maps. The caller must not modify the maps afterwards.
   *
   * @param names {@code #name} to attribute name; empty if none were sent
   * @param values {@code :value} to value; empty if none were sent
   */
  public Placeholders(Map<String, String> names, Map<String, AttributeValue> values) {
    this.names = names;
    this.values = values;
    // DynamoDB's error message lists unused keys in HashSet iteration order.
    this.unusedNames = new HashSet<>(names.keySet());
    this.unusedValues = new HashSet<>(values.keySet());
  }

  /** Resolves a {@code #name} placeholder and marks it as used. */
  String name(ExpressionKind kind, String placeholder) {
    String name = names.get(placeholder);
    if (name == null) {
      throw kind.invalid(
          "An expression attribute name used in the document path is not defined; attribute name: "
              + placeholder);
    }
    unusedNames.remove(placeholder);
    return name;
  }

  /** Resolves a {@code :value} placeholder and marks it as used. */
  AttributeValue value(ExpressionKind kind, String placeholder) {
    AttributeValue value = values.get(placeholder);
    if (value == null) {
      throw kind.invalid(
          "An expression attribute value used in expression is not defined; attribute value: "
              + placeholder);
    }
    unusedValues.remove(placeholder);
    return value;
  }

  /**
   * Checks that the bound expressions used every placeholder.
   *
   * @throws ServiceException listing the unused names or values
   */
  public void requireAllUsed() {
    requireEmpty("ExpressionAttributeNames", unusedNames);
    requireEmpty("ExpressionAttributeValues", unusedValues);
  }

  private static void requireEmpty(String parameter, Set<String> unused) {
    if (!unused.isEmpty()) {
      throw ServiceException.validation(
          "Value provided in "
              + parameter
              + " unused in expressions: keys: {"
              + String.join(", ", unused)
              + "}");
    }
  }
}
