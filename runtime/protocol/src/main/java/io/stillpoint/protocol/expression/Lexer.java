package io.stillpoint.protocol.expression;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Splits an expression into tokens. An illegal character becomes an {@code UNKNOWN} token, which
 * the parser reports as a syntax error.
 */
final class Lexer {
  /** The grammar's keywords, which are reserved in every kind of expression. */
  private static final Set<String> KEYWORDS =
      Set.of("SET", "REMOVE", "ADD", "DELETE", "AND", "OR", "NOT", "BETWEEN", "IN");

  private final String text;
  private final List<Token> tokens = new ArrayList<>();
  private int position;

  private Lexer(String text) {
    this.text = text;
  }

  /** Tokenizes an expression. The last token is always {@link Token.Type#END}. */
  static List<Token> tokenize(String text) {
    return new Lexer(text).run();
  }

  private List<Token> run() {
    while (position < text.length()) {
      char c = text.charAt(position);
      if (isSpace(c)) {
        position++;
      } else {
        next(c);
      }
    }
    tokens.add(new Token(Token.Type.END, "<EOF>", position, position));
    return tokens;
  }

  private void next(char c) {
    int start = position;
    if (isLetter(c)) {
      skipWord();
      boolean keyword = KEYWORDS.contains(text.substring(start, position).toUpperCase(Locale.ROOT));
      add(keyword ? Token.Type.KEYWORD : Token.Type.NAME, start);
    } else if (c == '#' || c == ':') {
      position++;
      skipWord();
      if (position == start + 1) {
        add(Token.Type.UNKNOWN, start);
      } else {
        add(c == '#' ? Token.Type.NAME_PLACEHOLDER : Token.Type.VALUE_PLACEHOLDER, start);
      }
    } else if (isDigit(c)) {
      position++;
      while (c != '0' && position < text.length() && isDigit(text.charAt(position))) {
        position++;
      }
      add(Token.Type.INTEGER, start);
    } else if (text.startsWith("<>", position)
        || text.startsWith("<=", position)
        || text.startsWith(">=", position)) {
      position += 2;
      add(Token.Type.SYMBOL, start);
    } else {
      position += Character.charCount(text.codePointAt(position));
      add("=<>()[],.+-".indexOf(c) >= 0 ? Token.Type.SYMBOL : Token.Type.UNKNOWN, start);
    }
  }

  private void add(Token.Type type, int start) {
    tokens.add(new Token(type, text.substring(start, position), start, position));
  }

  private void skipWord() {
    while (position < text.length() && isWordCharacter(text.charAt(position))) {
      position++;
    }
  }

  static boolean isSpace(char c) {
    return c == ' ' || c == '\t' || c == '\n' || c == '\r';
  }

  /** Returns whether a character may appear in an attribute name or a placeholder. */
  static boolean isWordCharacter(char c) {
    return isLetter(c) || isDigit(c) || c == '_';
  }

  private static boolean isLetter(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }
}
