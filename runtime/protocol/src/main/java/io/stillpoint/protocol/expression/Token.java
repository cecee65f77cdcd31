package io.stillpoint.protocol.expression;

/**
 * One token of an expression.
 *
 * @param text the token's characters, or {@code <EOF>} for the end token
 * @param start the offset of the first character in the expression
 * @param end the offset after the last character
 */
record Token(Type type, String text, int start, int end) {
  enum Type {
    /** A name: a letter, then letters, digits and underscores. */
    NAME,
    /** A keyword such as {@code AND} or {@code SET}; case-insensitive. */
    KEYWORD,
    NAME_PLACEHOLDER,
    VALUE_PLACEHOLDER,
    INTEGER,
    /** A comparator, parenthesis, bracket, comma, dot, plus or minus. */
    SYMBOL,
    /** An illegal character. */
    UNKNOWN,
    END
  }

  /** Returns whether this token is the given keyword or symbol. */
  boolean is(String keywordOrSymbol) {
    return switch (type) {
      case KEYWORD -> text.equalsIgnoreCase(keywordOrSymbol);
      case SYMBOL -> text.equals(keywordOrSymbol);
      default -> false;
    };
  }
}
