package io.stillpoint.protocol.partiql;

import io.stillpoint.protocol.error.ServiceException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Splits a statement into tokens on demand, and limits nesting. Not thread-safe. */
final class Tokens {
  /** Bounds the recursion of the parser and of everything that walks its trees. */
  private static final int MAX_DEPTH = 100;

  private static final Pattern SPACE =
      Pattern.compile("\\s++|--[^\\n]*+|/\\*.*?\\*/", Pattern.DOTALL);

  /** The kinds of token, in the order in which they are tried. */
  enum Type {
    WORD("[A-Za-z_$][A-Za-z0-9_$]*+"),
    NUMBER("(?:[0-9]++\\.?+[0-9]*+|\\.[0-9]++)(?:[eE][+-]?[0-9]++)?"),
    STRING("'(?:[^']++|'')*+'"),
    QUOTED_NAME("\"(?:[^\"]++|\"\")*+\""),
    SYMBOL("<<|>>|<=|>=|<>|!=|."),
    END("");

    private final Pattern pattern;

    Type(String regex) {
      pattern = Pattern.compile(regex, Pattern.DOTALL);
    }
  }

  private final String statement;
  private final Matcher matcher;
  private @Nullable Type type;
  private String text = "";
  private int start;
  private int depth;

  Tokens(String statement) {
    this.statement = statement;
    matcher = SPACE.matcher(statement);
    advance();
  }

  private void advance() {
    start = skipSpace(start + text.length());
    for (Type candidate : Type.values()) {
      if (matches(candidate.pattern, start)) {
        type = candidate;
        text = matcher.group();
        return;
      }
    }
  }

  private int skipSpace(int from) {
    int position = from;
    while (matches(SPACE, position)) {
      position = matcher.end();
    }
    return position;
  }

  private boolean matches(Pattern pattern, int from) {
    return matcher.usePattern(pattern).region(from, statement.length()).lookingAt();
  }

  /** Returns whether the current token is the given keyword, in any case, or symbol. */
  boolean is(String keywordOrSymbol) {
    return text.equalsIgnoreCase(keywordOrSymbol);
  }

  boolean is(Type expected) {
    return type == expected;
  }

  /** Returns whether the current token is one of the given upper-case keywords or symbols. */
  boolean isIn(Set<String> candidates) {
    return candidates.contains(text.toUpperCase(Locale.ROOT));
  }

  /** Returns whether the current token is the name in a function call. */
  boolean isCall() {
    return type == Type.WORD && statement.startsWith("(", skipSpace(start + text.length()));
  }

  boolean accept(String keywordOrSymbol) {
    boolean found = is(keywordOrSymbol);
    if (found) {
      advance();
    }
    return found;
  }

  void expect(String keywordOrSymbol) {
    if (!accept(keywordOrSymbol)) {
      throw expected(keywordOrSymbol);
    }
  }

  /** Consumes the current token and returns its text, without quotes and escapes. */
  String next() {
    String value = text;
    if (type == Type.STRING || type == Type.QUOTED_NAME) {
      String quote = text.substring(0, 1);
      value = text.substring(1, text.length() - 1).replace(quote + quote, quote);
    }
    advance();
    return value;
  }

  /** Parses one or more elements that are separated by a keyword or symbol. */
  <T> List<T> separated(String separator, Supplier<T> element) {
    List<T> elements = new ArrayList<>();
    do {
      elements.add(element.get());
    } while (accept(separator));
    return List.copyOf(elements);
  }

  /** Parses a possibly empty, comma-separated list between brackets. */
  <T> List<T> list(String open, String close, Supplier<T> element) {
    return enclosed(open, close, () -> is(close) ? List.<T>of() : separated(",", element));
  }

  <T> T enclosed(String open, String close, Supplier<T> content) {
    expect(open);
    if (++depth > MAX_DEPTH) {
      throw malformed("More than " + MAX_DEPTH + " levels of nesting");
    }
    T parsed = content.get();
    depth--;
    expect(close);
    return parsed;
  }

  ServiceException expected(String what) {
    return malformed(
        "Expected "
            + what
            + (type == Type.END
                ? " at the end of the statement"
                : " at character " + (start + 1) + ", found " + text));
  }

  static ServiceException malformed(String reason) {
    return ServiceException.validation(
        "Statement wasn't well formed, can't be processed: " + reason);
  }
}
