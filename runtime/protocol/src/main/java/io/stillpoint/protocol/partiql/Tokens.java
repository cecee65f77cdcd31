package io.stillpoint.protocol.partiql;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The parsers' place in a statement's tokens. Not thread-safe. */
final class Tokens {
  private final List<Token> tokens;
  private int index;

  Tokens(String statement) {
    tokens = Tokenizer.split(statement);
  }

  Token peek() {
    return tokens.get(index);
  }

  /** Returns a later token, or the end. */
  Token peek(int ahead) {
    return tokens.get(Math.min(index + ahead, tokens.size() - 1));
  }

  /** Consumes the current token, unless it is the end. */
  Token next() {
    Token token = peek();
    index = Math.min(index + 1, tokens.size() - 1);
    return token;
  }

  boolean is(String spelling) {
    return peek().is(spelling);
  }

  boolean is(Token.Kind kind) {
    return peek().kind() == kind;
  }

  /** Returns whether nothing remains, apart from one semicolon. */
  boolean isAtEnd() {
    return peek(is(";") ? 1 : 0).kind() == Token.Kind.END;
  }

  boolean anyRemaining(Predicate<Token> test) {
    return tokens.subList(index, tokens.size()).stream().anyMatch(test);
  }

  boolean accept(String spelling) {
    boolean found = is(spelling);
    if (found) {
      index++;
    }
    return found;
  }

  void expect(String spelling, String otherwise) {
    if (!accept(spelling)) {
      throw Refusals.malformed(otherwise);
    }
  }

  void expect(String spelling) {
    if (!accept(spelling)) {
      throw Refusals.malformed("Expected " + describe(spelling));
    }
  }

  private static String describe(String spelling) {
    return switch (spelling) {
      case "(" -> "LEFT_PAREN";
      case ")" -> "RIGHT_PAREN";
      case "]" -> "RIGHT_BRACKET";
      case "}" -> "RIGHT_CURLY";
      case ">>" -> "RIGHT_DOUBLE_ANGLE_BRACKET";
      case ":" -> "COLON";
      case "," -> "COMMA";
      case "AS", "BY" -> spelling;
      default -> spelling + " keyword";
    };
  }

  Token name(String otherwise) {
    if (!is(Token.Kind.NAME)) {
      throw Refusals.malformed(otherwise);
    }
    return next();
  }

  /** Parses one or more elements that are separated by commas. */
  <T> List<T> separated(Supplier<T> element) {
    List<T> elements = new ArrayList<>();
    do {
      elements.add(element.get());
    } while (accept(","));
    return elements;
  }
}
