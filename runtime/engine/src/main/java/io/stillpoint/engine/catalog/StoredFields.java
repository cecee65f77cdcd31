package io.stillpoint.engine.catalog;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.format.item.AttributeValue;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Reads the mandatory fields of a record that the engine stores in the form of an item. */
public final class StoredFields {
  private StoredFields() {}

  public static String text(Map<String, AttributeValue> item, String name) {
    return ((AttributeValue.S) field(item, name)).value();
  }

  public static long number(Map<String, AttributeValue> item, String name) {
    return ((AttributeValue.N) field(item, name)).value().longValueExact();
  }

  public static Bytes bytes(Map<String, AttributeValue> item, String name) {
    return ((AttributeValue.B) field(item, name)).value();
  }

  public static List<AttributeValue> list(Map<String, AttributeValue> item, String name) {
    return ((AttributeValue.L) field(item, name)).values();
  }

  private static AttributeValue field(Map<String, AttributeValue> item, String name) {
    return Objects.requireNonNull(item.get(name), name);
  }
}
