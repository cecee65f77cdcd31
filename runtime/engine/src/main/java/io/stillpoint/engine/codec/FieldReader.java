package io.stillpoint.engine.codec;

import io.stillpoint.format.item.AttributeValue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Gives a layout the values of a stored record. */
final class FieldReader<T> implements Fields<T> {
  private static final AttributeValue EMPTY = AttributeValue.s("");

  private final Function<String, @Nullable AttributeValue> stored;

  private FieldReader(Function<String, @Nullable AttributeValue> stored) {
    this.stored = stored;
  }

  /**
   * Builds a record.
   *
   * @param stored returns the value of a field, or null if it is absent. It is called once for each
   *     field, in the order of the layout
   */
  static <T> T read(Layout<T> layout, Function<String, @Nullable AttributeValue> stored) {
    return layout.map(new FieldReader<>(stored));
  }

  @Override
  public <V> V required(String name, FieldType<V> type, Function<T, V> getter) {
    return type.decodeAt(name, require(name));
  }

  @Override
  public <V> @Nullable V optional(String name, FieldType<V> type, Function<T, @Nullable V> getter) {
    AttributeValue value = stored.apply(name);
    return value == null ? null : type.decodeAt(name, value);
  }

  @Override
  public <V> @Nullable V emptyIfNull(
      String name, FieldType<V> type, Function<T, @Nullable V> getter) {
    AttributeValue value = require(name);
    return value.equals(EMPTY) ? null : type.decodeAt(name, value);
  }

  @Override
  public <V> V withDefault(String name, FieldType<V> type, Function<T, V> getter, V fallback) {
    AttributeValue value = stored.apply(name);
    return value == null ? fallback : type.decodeAt(name, value);
  }

  @Override
  public <V> V inline(Layout<V> layout, Function<T, V> getter) {
    return read(layout, stored);
  }

  @Override
  public int format(String name, int newest) {
    int format = FieldType.INT.decodeAt(name, require(name));
    if (format < 1 || format > newest) {
      throw new IllegalArgumentException(
          "it has format version %s, but this server reads version %s. Use a newer Stillpoint"
              .formatted(format, newest));
    }
    return format;
  }

  private AttributeValue require(String name) {
    AttributeValue value = stored.apply(name);
    if (value == null) {
      throw new InvalidFieldException("is missing").within(name);
    }
    return value;
  }
}
