package io.stillpoint.engine.codec;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.UnsupportedFormatException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Gives a layout the values of a stored record. */
final class FieldReader<T> implements Fields<T> {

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
  public <V> V inline(Layout<V> layout, Function<T, V> getter) {
    return read(layout, stored);
  }

  @Override
  public void format(String name, int number) {
    UnsupportedFormatException.check(
        "The record", FieldType.INT.decodeAt(name, require(name)), number);
  }

  private AttributeValue require(String name) {
    AttributeValue value = stored.apply(name);
    if (value == null) {
      throw new InvalidFieldException("is missing").within(name);
    }
    return value;
  }
}
