package io.stillpoint.engine.codec;

import io.stillpoint.format.item.AttributeValue;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Collects the values that a layout's getters take from a record. */
final class FieldWriter<T> implements Fields<T> {
  private final T record;
  private final Map<String, AttributeValue> stored = new LinkedHashMap<>();

  private FieldWriter(T record) {
    this.record = record;
  }

  /** Returns the stored fields of a record, in the order of the layout. */
  static <T> Map<String, AttributeValue> write(Layout<T> layout, T record) {
    FieldWriter<T> writer = new FieldWriter<>(record);
    layout.map(writer);
    return writer.stored;
  }

  @Override
  public <V> V required(String name, FieldType<V> type, Function<T, V> getter) {
    V value = Objects.requireNonNull(getter.apply(record), name);
    put(name, type.encode(value));
    return value;
  }

  @Override
  public <V> @Nullable V optional(String name, FieldType<V> type, Function<T, @Nullable V> getter) {
    V value = getter.apply(record);
    if (value != null) {
      put(name, type.encode(value));
    }
    return value;
  }

  @Override
  public <V> V inline(Layout<V> layout, Function<T, V> getter) {
    V component = getter.apply(record);
    write(layout, component).forEach(this::put);
    return component;
  }

  @Override
  public void format(String name, int number) {
    put(name, AttributeValue.n(number));
  }

  private void put(String name, AttributeValue value) {
    if (stored.put(name, value) != null) {
      throw new IllegalStateException("The layout declares the field '" + name + "' twice.");
    }
  }
}
