package io.stillpoint.format.table;

import io.stillpoint.format.item.AttributeValue;
import java.util.Map;
import java.util.function.Function;

/**
 * Converts an optional table setting to and from a map in the table document. Each setting has one
 * constant of this type.
 *
 * @param <T> the setting's immutable value
 */
public final class TableSetting<T> {
  final String name;
  final Function<T, Map<String, AttributeValue>> encoder;
  final Function<DocumentFields, T> decoder;

  /** The attribute gives the setting its stored name, and declares where it survives. */
  TableSetting(
      TableAttribute attribute,
      Function<T, Map<String, AttributeValue>> encoder,
      Function<DocumentFields, T> decoder) {
    this.name = attribute.storedName().orElseThrow();
    this.encoder = encoder;
    this.decoder = decoder;
  }
}
