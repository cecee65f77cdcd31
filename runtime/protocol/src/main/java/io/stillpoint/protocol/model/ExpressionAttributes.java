package io.stillpoint.protocol.model;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.Strings;
import io.stillpoint.protocol.validation.Fault;
import io.stillpoint.protocol.validation.FaultException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A request's ExpressionAttributeNames and ExpressionAttributeValues.
 *
 * @param names {@code #name} to attribute name; empty if absent
 * @param values {@code :value} to value; empty if absent
 */
public record ExpressionAttributes(Map<String, String> names, Map<String, AttributeValue> values) {
  private static final int MAX_KEY_BYTES = 255;

  /** No names and no values. */
  public static final ExpressionAttributes NONE = new ExpressionAttributes(Map.of(), Map.of());

  public ExpressionAttributes {
    names = Collections.unmodifiableMap(new LinkedHashMap<>(names));
    values = Collections.unmodifiableMap(new LinkedHashMap<>(values));
  }

  /**
   * Decodes ExpressionAttributeNames and ExpressionAttributeValues.
   *
   * @throws io.stillpoint.protocol.error.ServiceException a ValidationException for an empty map, a
   *     malformed placeholder or an invalid value
   */
  static ExpressionAttributes from(Input input) {
    Map<String, String> names = input.textMap("ExpressionAttributeNames");
    Map<String, Input> values = input.structMap("ExpressionAttributeValues");
    if (names == null && values == null) {
      return NONE;
    }
    if (names != null) {
      checkPlaceholders("ExpressionAttributeNames", names, '#');
      names.forEach(ExpressionAttributes::checkName);
    }
    Map<String, AttributeValue> decoded = new LinkedHashMap<>();
    if (values != null) {
      checkPlaceholders("ExpressionAttributeValues", values, ':');
      values.forEach((key, value) -> decoded.put(key, value(key, value)));
    }
    return new ExpressionAttributes(names == null ? Map.of() : names, decoded);
  }

  private static void checkName(String placeholder, String name) {
    if (name.isEmpty()) {
      throw Input.invalid(
          "ExpressionAttributeNames contains invalid value: Empty attribute name for key "
              + placeholder);
    }
    AttributeValues.checkName(name, false);
  }

  private static AttributeValue value(String key, Input value) {
    try {
      return AttributeValues.decodeOperand(value.object());
    } catch (FaultException e) {
      throw new FaultException(new Fault.InPlaceholder(key, e.fault()));
    }
  }

  private static void checkPlaceholders(String parameter, Map<String, ?> map, char prefix) {
    if (map.isEmpty()) {
      throw Input.invalid(parameter + " must not be empty");
    }
    for (String key : map.keySet()) {
      int size = Strings.utf8Length(key);
      if (size > MAX_KEY_BYTES) {
        throw Input.invalid(
            parameter
                + " contains invalid key: The expression attribute map contains a key that is too"
                + " long; size of key: "
                + size);
      }
      boolean valid = key.length() > 1 && key.charAt(0) == prefix;
      for (int i = 1; i < key.length() && valid; i++) {
        char c = key.charAt(i);
        valid =
            (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || c == '_';
      }
      if (!valid) {
        throw Input.invalid(
            parameter + " contains invalid key: Syntax error; key: \"" + key + "\"");
      }
    }
  }
}
