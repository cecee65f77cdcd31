package io.stillpoint.format.table;

import io.stillpoint.format.item.AttributeValue;
import java.util.List;
import java.util.Map;

/**
 * Reads typed fields of a table document. A missing or mistyped field causes an {@code
 * IllegalArgumentException} that names it.
 */
public record DocumentFields(Map<String, AttributeValue> values) {
  static DocumentFields of(AttributeValue value) {
    if (value instanceof AttributeValue.M map) {
      return new DocumentFields(map.values());
    }
    throw new IllegalArgumentException(
        "expected a map in the table document, found " + value.type());
  }

  boolean has(String name) {
    return values.containsKey(name);
  }

  String text(String name) {
    return field(name, AttributeValue.S.class).value();
  }

  long number(String name) {
    return field(name, AttributeValue.N.class).value().longValueExact();
  }

  boolean bool(String name) {
    return field(name, AttributeValue.Bool.class).value();
  }

  List<AttributeValue> list(String name) {
    return field(name, AttributeValue.L.class).values();
  }

  DocumentFields map(String name) {
    return new DocumentFields(field(name, AttributeValue.M.class).values());
  }

  private <T extends AttributeValue> T field(String name, Class<T> type) {
    AttributeValue value = values.get(name);
    if (!type.isInstance(value)) {
      throw new IllegalArgumentException(
          "the table document has a missing or invalid field '" + name + "'");
    }
    return type.cast(value);
  }
}
