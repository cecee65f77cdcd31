package io.stillpoint.tck.snapshot;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.support.concurrent.Lookups;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;

/**
 * Compares items in DynamoDB key order (SNAP-5), independently of the key codec. The hash key is
 * compared first. Strings compare by UTF-8 bytes, numbers by value and binary values as unsigned
 * bytes.
 */
final class KeyOrder implements Comparator<Map<String, AttributeValue>> {
  private final KeySchema schema;

  KeyOrder(KeySchema schema) {
    this.schema = schema;
  }

  @Override
  public int compare(Map<String, AttributeValue> a, Map<String, AttributeValue> b) {
    for (KeyAttribute attribute : schema.attributes()) {
      int order =
          compare(Lookups.require(a, attribute.name()), Lookups.require(b, attribute.name()));
      if (order != 0) {
        return order;
      }
    }
    return 0;
  }

  private static int compare(AttributeValue a, AttributeValue b) {
    if (a instanceof AttributeValue.N x && b instanceof AttributeValue.N y) {
      return x.value().compareTo(y.value());
    }
    return Arrays.compareUnsigned(bytes(a), bytes(b));
  }

  private static byte[] bytes(AttributeValue value) {
    return value instanceof AttributeValue.S text
        ? text.value().getBytes(StandardCharsets.UTF_8)
        : ((AttributeValue.B) value).value().array();
  }
}
