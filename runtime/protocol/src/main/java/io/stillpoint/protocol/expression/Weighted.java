package io.stillpoint.protocol.expression;

import org.jspecify.annotations.Nullable;

/** A bound expression, whose evaluation takes time in proportion to its weight and the item. */
public sealed interface Weighted permits Condition, Projection, UpdateProgram {
  /** About the length of the shortest stored item. */
  int BYTES_PER_UNIT = 64;

  /** A weight that is heavy for any item. */
  int MAX = 16 * 1024;

  /**
   * Returns roughly how many times an evaluation may read a whole item: once for each operand, and
   * once more for each {@link #BYTES_PER_UNIT} bytes of a value. At most {@link #MAX}.
   */
  long weight();

  /** Returns an expression's weight, or 0 for null. */
  static long of(@Nullable Weighted expression) {
    return expression == null ? 0 : expression.weight();
  }

  /** Returns the weight of a read, whose filter and projection may each be null. */
  static long ofRead(@Nullable Condition filter, @Nullable Projection projection) {
    return of(filter) + of(projection);
  }
}
