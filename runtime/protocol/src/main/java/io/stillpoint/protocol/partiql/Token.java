package io.stillpoint.protocol.partiql;

/**
 * One token of a statement.
 *
 * @param text without quotes and escapes; for a reserved word, its usual spelling in upper case
 * @param start the index of the token's first character in the statement
 * @param end the index after its last character
 */
record Token(Kind kind, String text, String statement, int start, int end) {
  /** What a token is. A syntax error depends on the kind that the parser did not expect. */
  enum Kind {
    /** An identifier, with or without double quotes. */
    NAME,
    STRING,
    NUMBER,
    /** An Ion value in backticks. */
    ION,
    /** TRUE, FALSE, NULL or MISSING. */
    CONSTANT,
    KEYWORD,
    OPERATOR,
    /** Punctuation, and the words that only connect, such as AS and BY. */
    SEPARATOR,
    END
  }

  /** Returns whether this is the given reserved word, operator or punctuation. */
  boolean is(String spelling) {
    return spelling().equals(spelling);
  }

  /** Returns the text if it belongs to the language, and "" if the statement's author chose it. */
  String spelling() {
    return switch (kind) {
      case CONSTANT, KEYWORD, OPERATOR, SEPARATOR -> text;
      case NAME, STRING, NUMBER, ION, END -> "";
    };
  }

  Token withText(String replacement) {
    return new Token(kind, replacement, statement, start, end);
  }

  boolean isUnsignedInteger() {
    return kind == Kind.NUMBER && text.chars().allMatch(Character::isDigit);
  }

  /** Returns the Ion type of the token's value, by which DynamoDB's errors describe the token. */
  String ionType() {
    return switch (kind) {
      case STRING -> "STRING";
      case NUMBER -> text.matches("-?[0-9]+") ? "INT" : "DECIMAL";
      case CONSTANT -> is("TRUE") || is("FALSE") ? "BOOL" : "NULL";
      case NAME, ION, KEYWORD, OPERATOR, SEPARATOR, END -> is("?") ? "INT" : "SYMBOL";
    };
  }

  /** Returns {@code line:column:length}, counted in code points and from 1. */
  String position() {
    String[] lines = statement.substring(0, start).split("\r\n|\r|\n", -1);
    String line = lines[lines.length - 1];
    int column = line.codePointCount(0, line.length()) + 1;
    return lines.length + ":" + column + ":" + statement.codePointCount(start, end);
  }
}
