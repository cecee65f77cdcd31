package io.stillpoint.protocol.expression;

import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.validation.Fault;
import io.stillpoint.protocol.validation.FaultException;
import java.util.List;

/**
 * The parser's cursor over the tokens of an expression. Enforces the limits on size, operator count
 * and nesting.
 */
final class TokenStream {
  /** Maximum expression length in UTF-8 bytes (Developer Guide, "Quotas"). */
  private static final int MAX_BYTES = 4096;

  /** Maximum number of operators in an expression (Developer Guide, "Quotas"). */
  private static final int MAX_OPERATORS = 300;

  /**
   * Maximum nesting of parentheses, chosen so that parsing fits in a 512 KB stack. This limit is
   * Stillpoint's own. DynamoDB is known to accept 149 levels; within the operator limit, only
   * chains such as {@code NOT (NOT (…))} can nest deeper.
   */
  private static final int MAX_DEPTH = 160;

  private final ExpressionKind kind;
  private final String text;
  private final List<Token> tokens;
  private int position;
  private int operators;
  private int depth;

  /** Tokenizes an expression, rejecting it if it is empty or too long. */
  TokenStream(ExpressionKind kind, String text) {
    this.kind = kind;
    this.text = text;
    if (text.chars().allMatch(c -> Lexer.isSpace((char) c))) {
      throw kind.invalid("The expression can not be empty;");
    }
    int size = utf8Length(text);
    if (size > MAX_BYTES) {
      throw new FaultException(new Fault.OversizedExpression(kind.parameter(), size));
    }
    this.tokens = Lexer.tokenize(text);
  }

  private static int utf8Length(String text) {
    return text.codePoints().map(c -> c < 0x80 ? 1 : c < 0x800 ? 2 : c < 0x10000 ? 3 : 4).sum();
  }

  Token peek() {
    return tokens.get(position);
  }

  /** Returns the token after the next one without consuming either. */
  Token peekSecond() {
    return tokens.get(Math.min(position + 1, tokens.size() - 1));
  }

  int position() {
    return position;
  }

  Token next() {
    Token token = peek();
    if (token.type() != Token.Type.END) {
      position++;
    }
    return token;
  }

  /** Consumes the next token if it is the given keyword or symbol. */
  boolean accept(String keywordOrSymbol) {
    boolean found = peek().is(keywordOrSymbol);
    if (found) {
      position++;
    }
    return found;
  }

  void expect(String symbol) {
    if (!accept(symbol)) {
      throw syntaxError();
    }
  }

  Token expect(Token.Type type) {
    if (peek().type() != type) {
      throw syntaxError();
    }
    return next();
  }

  /** Creates a syntax error that quotes the next token and its neighbors. */
  ServiceException syntaxError() {
    Token token = peek();
    int from = position > 0 ? tokens.get(position - 1).start() : token.start();
    int to = peekSecond().end();
    return kind.invalid(
        "Syntax error; token: \""
            + token.text()
            + "\", near: \""
            + text.substring(from, to).stripTrailing()
            + "\"");
  }

  /** Counts one operator against the limit. */
  void countOperator() {
    operators++;
    if (operators > MAX_OPERATORS) {
      throw kind.invalid(
          "The expression contains too many operators; operator count: " + operators);
    }
  }

  /** Increments the nesting depth. The caller calls {@link #leave} at the closing parenthesis. */
  void enter() {
    depth++;
    if (depth > MAX_DEPTH) {
      boolean nested = position > 1 && tokens.get(position - 2).is("(");
      throw nested ? redundantParentheses() : tooDeep();
    }
  }

  void leave() {
    depth--;
  }

  ServiceException redundantParentheses() {
    return kind.invalid("The expression has redundant parentheses;");
  }

  private ServiceException tooDeep() {
    return kind.invalid(
        "The expression nests too deeply; levels of parentheses supported: " + MAX_DEPTH);
  }
}
