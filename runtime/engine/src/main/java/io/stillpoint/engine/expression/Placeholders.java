package io.stillpoint.engine.expression;

import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.format.item.AttributeValue;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * ExpressionAttributeNames and ExpressionAttributeValues of one request, and which of them its
 * expressions have used: bind every expression of the request, then {@link #requireAllUsed}.
 *
 * <p>Belongs to one request; not thread safe.
 */
public final class Placeholders {
  private final Map<String, String> names;
  private final Map<String, AttributeValue> values;
  private final Set<String> unusedNames;
  private final Set<String> unusedValues;

  /**
   * The placeholders of a request, which are well-formed. The maps are not changed afterwards.
   *
   * @param names {@code #name} to attribute name; empty if none were sent
   * @param values {@code :value} to value; empty if none were sent
   */
  public Placeholders(Map<String, String> names, Map<String, AttributeValue> values) {
    this.names = names;
    this.values = values;
    // Hash sets on purpose: the service lists unused keys in the order of one.
    this.unusedNames = new HashSet<>(names.keySet());
    this.unusedValues = new HashSet<>(values.keySet());
  }

  /** The name that {@code #n} stands for. */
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

  /** The value that {@code :v} stands for. */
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
   * Refuses the request if it gives names or values that no expression bound so far has used.
   *
   * @throws ServiceException naming them all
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
