package io.stillpoint.engine.codec;

/**
 * Declares the stored fields of a record once, for both reading and writing.
 *
 * <pre>{@code
 * Layout<Period> layout =
 *     fields ->
 *         new Period(
 *             fields.required("from", ISO_TIME, Period::from),
 *             fields.optional("to", ISO_TIME, Period::to));
 * }</pre>
 *
 * <p>When a record is read, each call on {@link Fields} returns a stored value, and the layout's
 * result is the record. When one is written, each call stores and returns the value of its getter,
 * and the result is discarded. A layout may therefore branch on earlier fields, but must have no
 * side effects. LLVM's YAML I/O library maps its records in the same way.
 */
@FunctionalInterface
public interface Layout<T> {
  /**
   * Declares each field, and builds a record from their values.
   *
   * @throws IllegalArgumentException if the values do not fit together. Operators see the message,
   *     so it must not contain a secret
   */
  T map(Fields<T> fields);
}
