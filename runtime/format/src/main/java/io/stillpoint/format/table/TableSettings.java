package io.stillpoint.format.table;

import io.stillpoint.format.item.AttributeValue;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Holds a table's optional settings and decodes each on first use. Immutable and thread-safe. */
public final class TableSettings {
  /** No setting is present. */
  public static final TableSettings NONE = new TableSettings(Map.of());

  private final Map<String, AttributeValue> stored;
  private final Map<String, Object> decoded = new ConcurrentHashMap<>();

  TableSettings(Map<String, AttributeValue> stored) {
    this.stored = Map.copyOf(stored);
  }

  Map<String, AttributeValue> stored() {
    return stored;
  }

  @SuppressWarnings("unchecked") // Only the setting's own decoder stores a value under its name.
  <T> Optional<T> get(TableSetting<T> setting) {
    AttributeValue value = stored.get(setting.name);
    if (value == null) {
      return Optional.empty();
    }
    return Optional.of(
        (T)
            decoded.computeIfAbsent(
                setting.name, name -> setting.decoder.apply(DocumentFields.of(value))));
  }

  <T> TableSettings with(TableSetting<T> setting, @Nullable T value) {
    return with(
        setting.name, value == null ? null : new AttributeValue.M(setting.encoder.apply(value)));
  }

  TableSettings with(String name, @Nullable AttributeValue value) {
    Map<String, AttributeValue> next = new HashMap<>(stored);
    if (value == null) {
      next.remove(name);
    } else {
      next.put(name, value);
    }
    return new TableSettings(next);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof TableSettings settings && stored.equals(settings.stored);
  }

  @Override
  public int hashCode() {
    return stored.hashCode();
  }

  @Override
  public String toString() {
    return stored.toString();
  }
}
