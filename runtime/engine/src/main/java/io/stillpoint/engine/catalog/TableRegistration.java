package io.stillpoint.engine.catalog;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * A row of the name registry, stored as a DynamoDB item in canonical JSON.
 *
 * @param table the table ID
 * @param instance the backend instance that holds the table
 * @param cutoverNumber the lowest cutover number of a copy that may serve the table
 * @param revision the revision of this row (not of the table definition), or 0 if not yet stored
 */
public record TableRegistration(
    String account,
    String name,
    TableId table,
    String instance,
    long cutoverNumber,
    long revision) {
  private static final int FORMAT = 1;

  public TableRegistration {
    Objects.requireNonNull(account, "account");
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(table, "table");
    Objects.requireNonNull(instance, "instance");
  }

  /** Creates the registration of a table that has never moved. */
  public TableRegistration(String account, String name, TableId table, String instance) {
    this(account, name, table, instance, 0, 0);
  }

  Bytes encode() {
    Map<String, AttributeValue> item = new LinkedHashMap<>();
    item.put("format", AttributeValue.n(FORMAT));
    item.put("account", AttributeValue.s(account));
    item.put("name", AttributeValue.s(name));
    item.put("table", AttributeValue.s(table.toString()));
    item.put("instance", AttributeValue.s(instance));
    item.put("generation", AttributeValue.n(cutoverNumber));
    return CanonicalJson.encode(item);
  }

  /**
   * Decodes a stored row.
   *
   * @throws IllegalArgumentException if the value is malformed or has an unsupported format
   */
  static TableRegistration decode(Bytes value, long revision) {
    Map<String, AttributeValue> item = CanonicalJson.decodeItem(value);
    if (!AttributeValue.n(FORMAT).equals(item.get("format"))) {
      throw new IllegalArgumentException(
          "Cannot read a table registration in format "
              + item.get("format")
              + "; this version reads "
              + FORMAT);
    }
    return new TableRegistration(
        text(item, "account"),
        text(item, "name"),
        TableId.of(text(item, "table")),
        text(item, "instance"),
        item.get("generation") instanceof AttributeValue.N n ? n.value().longValueExact() : 0,
        revision);
  }

  private static String text(Map<String, AttributeValue> item, String name) {
    if (item.get(name) instanceof AttributeValue.S s) {
      return s.value();
    }
    throw new IllegalArgumentException(
        "Table registration lacks the string attribute '" + name + "'");
  }
}
