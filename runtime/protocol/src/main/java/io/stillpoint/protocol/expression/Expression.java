package io.stillpoint.protocol.expression;

import org.jspecify.annotations.Nullable;

/** An unbound expression: text from a request, or a tree translated from another notation. */
public sealed interface Expression {
  /** Expression text that has not been parsed. */
  record Text(String text) implements Expression {}

  /** A well-formed syntax tree. Reserved words and the limits on expression text do not apply. */
  record Tree(Syntax root) implements Expression {}

  /** Wraps expression text. Returns null for null. */
  static @Nullable Expression of(@Nullable String text) {
    return text == null ? null : new Text(text);
  }
}
