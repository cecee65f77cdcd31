package io.stillpoint.protocol.partiql;

import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.partiql.Token.Kind;
import java.util.ArrayList;
import java.util.List;

/** Splits a statement into tokens in one pass. */
final class Tokenizer {
  private static final int MAX_BRACKETS = 100;

  private final String statement;
  private final List<Token> tokens = new ArrayList<>();
  private int start;
  private int openBrackets;

  private Tokenizer(String statement) {
    this.statement = statement;
  }

  /** Returns the statement's tokens, of which the last is {@link Kind#END}. */
  static List<Token> split(String statement) {
    Tokenizer tokenizer = new Tokenizer(statement);
    while (tokenizer.start < statement.length()) {
      tokenizer.read();
    }
    tokenizer.add(Kind.END, "", statement.length());
    return tokenizer.tokens;
  }

  private void read() {
    char first = at(start);
    char second = at(start + 1);
    if (first == ' ' || (first >= '\t' && first <= '\r')) {
      start++;
    } else if (startsWord(first)) {
      word();
    } else if (isDigit(first) || (first == '.' && isDigit(second))) {
      number();
    } else if (first == '-' && second == '-') {
      while (start < statement.length() && at(start) != '\n' && at(start) != '\r') {
        start++;
      }
    } else if (first == '/' && second == '*') {
      start = after("*/", start + 2);
    } else {
      symbol(first, second);
    }
  }

  private void symbol(char first, char second) {
    switch (first) {
      case '\'' -> quoted(Kind.STRING, "'");
      case '"' -> quoted(Kind.NAME, "\"");
      case '`' -> quoted(Kind.ION, "`");
      case '(', '[', '{' -> bracket(1, 1);
      case ')', ']', '}' -> bracket(1, -1);
      case ',', '.', ':', ';', '?', '*' -> take(Kind.SEPARATOR, 1);
      case '=', '+', '-', '/', '%', '@' -> take(Kind.OPERATOR, 1);
      case '<', '>' -> {
        if (second == first) {
          bracket(2, first == '<' ? 1 : -1);
        } else {
          take(Kind.OPERATOR, second == '=' || second == '>' ? 2 : 1);
        }
      }
      default -> {
        if (first == '!' && second == '=') {
          add(Kind.OPERATOR, "<>", start + 2);
        } else if (first == '|' && second == '|') {
          take(Kind.OPERATOR, 2);
        } else {
          throw unreadable();
        }
      }
    }
  }

  private void bracket(int length, int change) {
    openBrackets += change;
    if (openBrackets > MAX_BRACKETS) {
      throw Refusals.tooDeep(MAX_BRACKETS);
    }
    take(Kind.SEPARATOR, length);
  }

  private void word() {
    int end = start;
    while (startsWord(at(end)) || isDigit(at(end))) {
      end++;
    }
    String text = statement.substring(start, end);
    Keywords.Word word = Keywords.find(text);
    if (word == null) {
      add(Kind.NAME, text, end);
    } else if (!tokens.isEmpty()
        && Keywords.formPair(tokens.getLast().spelling(), word.spelling())) {
      Token first = tokens.removeLast();
      tokens.add(first.withText(first.text() + " " + word.spelling()));
      start = end;
    } else {
      add(word.kind(), word.spelling(), end);
    }
  }

  private void number() {
    int end = afterDigits(start);
    if (at(end) == '.') {
      if (at(end + 1) == '.') {
        throw unreadable();
      }
      end = afterDigits(end + 1);
    }
    if (at(end) == 'e' || at(end) == 'E') {
      int digits = at(end + 1) == '+' || at(end + 1) == '-' ? end + 2 : end + 1;
      end = afterDigits(digits);
      if (end == digits || !new DecimalText(statement.substring(start, end)).isConvertible()) {
        throw unreadable();
      }
    }
    take(Kind.NUMBER, end - start);
  }

  /** Reads up to the closing quote. A doubled quote stands for itself. */
  private void quoted(Kind kind, String quote) {
    int end = after(quote, start + 1);
    boolean escaped = false;
    while (statement.startsWith(quote, end)) {
      end = after(quote, end + 1);
      escaped = true;
    }
    String text = statement.substring(start + 1, end - 1);
    add(kind, escaped ? text.replace(quote + quote, quote) : text, end);
  }

  private int after(String closing, int from) {
    int index = statement.indexOf(closing, from);
    if (index < 0) {
      throw unreadable();
    }
    return index + closing.length();
  }

  private int afterDigits(int from) {
    int end = from;
    while (isDigit(at(end))) {
      end++;
    }
    return end;
  }

  private void take(Kind kind, int length) {
    add(kind, statement.substring(start, start + length), start + length);
  }

  private void add(Kind kind, String text, int end) {
    tokens.add(new Token(kind, text, statement, start, end));
    start = end;
  }

  private char at(int index) {
    return index < statement.length() ? statement.charAt(index) : '\0';
  }

  private static boolean startsWord(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || c == '$';
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }

  /** DynamoDB gives no reason for text that it cannot split into tokens. */
  private static ServiceException unreadable() {
    return Refusals.malformed("");
  }
}
