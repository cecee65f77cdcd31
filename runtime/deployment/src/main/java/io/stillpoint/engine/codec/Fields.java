package io.stillpoint.engine.codec;

import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The fields of one record, as a {@link Layout} declares them. Each method returns the field's
 * value. Getters are called only for writing. Stored fields that the layout does not declare are
 * ignored, so a later version may add some. Not thread-safe, and valid only within the layout.
 *
 * @param <T> the type of the record
 */
public sealed interface Fields<T> permits FieldReader, FieldWriter {
  /** Declares a field that every stored record has. */
  <V> V required(String name, FieldType<V> type, Function<T, V> getter);

  /** Declares a field that is left out if its value is null. */
  <V> @Nullable V optional(String name, FieldType<V> type, Function<T, @Nullable V> getter);

  /** Like {@link #optional}, for text that the record holds as an {@code Optional}. */
  default Optional<String> optionalText(String name, Function<T, Optional<String>> getter) {
    return Optional.ofNullable(
        optional(name, FieldType.TEXT, record -> getter.apply(record).orElse(null)));
  }

  /** Declares a component whose fields are stored among this record's own, without nesting. */
  <V> V inline(Layout<V> layout, Function<T, V> getter);

  /**
   * Declares the format number, and rejects a record with any other. Declare it first, because the
   * other fields of an unknown format mean nothing.
   */
  void format(String name, int number);
}
