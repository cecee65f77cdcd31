package io.stillpoint.format.table;

import io.stillpoint.format.item.AttributeValue;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The tags of a table or stream.
 *
 * @param values by tag key; iterates in key order
 */
public record TableTags(Map<String, String> values) {
  /** Absent if the table has no tags. */
  public static final TableSetting<TableTags> SETTING =
      new TableSetting<>(TableAttribute.TAGS, TableTags::encode, TableTags::decode);

  /** No tags. */
  public static final TableTags NONE = new TableTags(Map.of());

  public TableTags {
    values = Collections.unmodifiableMap(new TreeMap<>(values));
  }

  Map<String, AttributeValue> encode() {
    Map<String, AttributeValue> fields = new HashMap<>();
    values.forEach((key, value) -> fields.put(key, AttributeValue.s(value)));
    return fields;
  }

  static TableTags decode(DocumentFields fields) {
    return new TableTags(
        fields.values().keySet().stream().collect(Collectors.toMap(key -> key, fields::text)));
  }
}
