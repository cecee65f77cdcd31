package io.stillpoint.protocol.partiql;

import java.util.List;
import java.util.Locale;

/** Parses function calls, and the expressions that have a syntax of their own, such as CASE. */
record FunctionParser(Tokens tokens, ExpressionParser expressions) {
  private static final List<String> DATE_PARTS =
      List.of(
          "year", "month", "day", "hour", "minute", "second", "timezone_hour", "timezone_minute");
  private static final List<String> TRIMMED_SIDES = List.of("both", "leading", "trailing");
  private static final String NOT_UNARY = "Aggregate functions are always unary";

  /** Returns a name or keyword as errors spell it. */
  static String nameOf(Token token) {
    return token.text().toLowerCase(Locale.ROOT).replace(' ', '_');
  }

  /** Parses an expression that begins with a keyword. */
  Node builtIn() {
    return switch (tokens.peek().text()) {
      case "EXISTS", "SIZE", "UPPER", "LOWER", "NULLIF", "COALESCE", "SEXP" -> call();
      case "CHAR_LENGTH", "CHARACTER_LENGTH", "OCTET_LENGTH", "BIT_LENGTH" -> call();
      case "LIST", "BAG" -> {
        Node.Call call = call();
        yield new Node.Sequence(call.token(), call.token().is("BAG"), call.arguments());
      }
      case "COUNT", "AVG", "MAX", "MIN", "SUM" -> aggregate();
      case "SUBSTRING" -> specialCall(this::substring);
      case "TRIM" -> specialCall(this::trim);
      case "EXTRACT" -> specialCall(this::extract);
      case "DATE_ADD", "DATE_DIFF" -> specialCall(this::dateArithmetic);
      case "CASE" ->
          unsupported(tokens.peek(1).is("WHEN") ? "SearchedCase" : "SimpleCase", this::cases);
      case "CAST" -> unsupported("Cast", this::cast);
      case "DATE" -> unsupported("Date", types()::date);
      case "TIME" -> unsupported("LitTime", types()::time);
      case "VALUES" -> new Node.Sequence(tokens.next(), true, tokens.separated(this::row));
      default -> throw Refusals.malformed("Unexpected keyword");
    };
  }

  Node.Call call() {
    Token name = tokens.next();
    tokens.expect("(", "Unexpected keyword");
    return new Node.Call(name, nameOf(name), arguments(name));
  }

  private List<Node> arguments(Token name) {
    if (tokens.is("*")) {
      throw Refusals.malformed(
          (name.kind() == Token.Kind.NAME ? name.text() : nameOf(name)) + "(*) is not allowed");
    }
    return expressions.elementsUntil(")");
  }

  private Node aggregate() {
    Token name = tokens.next();
    tokens.expect("(", "Unexpected keyword");
    if (tokens.is(")")) {
      throw Refusals.malformed(NOT_UNARY);
    }
    Token quantifier = tokens.is("DISTINCT") || tokens.is("ALL") ? tokens.next() : null;
    if (!name.is("COUNT")) {
      if (arguments(name).size() != 1) {
        throw Refusals.malformed(NOT_UNARY);
      }
    } else if (!tokens.accept("*")) {
      expressions.expressionsUntil(")");
    } else if (quantifier == null) {
      tokens.expect(")");
    } else {
      throw Refusals.malformed("COUNT(" + quantifier.text() + " *) is not supported");
    }
    return new Node.Unsupported(name, "CallAgg");
  }

  /** Parses a call whose arguments have a syntax of their own. DynamoDB has no such function. */
  private Node specialCall(Runnable arguments) {
    Token name = tokens.next();
    tokens.expect("(");
    arguments.run();
    tokens.expect(")");
    return new Node.Call(name, nameOf(name), List.of());
  }

  private void substring() {
    expressions.expression();
    boolean worded = tokens.accept("FROM");
    if (!worded) {
      tokens.expect(",", "Expected KEYWORD 'from' OR COMMA");
    }
    expressions.expression();
    if (tokens.accept(worded ? "FOR" : ",")) {
      expressions.expression();
    }
  }

  private void trim() {
    boolean hasSide = acceptName(TRIMMED_SIDES);
    if (!tokens.accept("FROM")) {
      expressions.expression();
      if (!hasSide && !tokens.is("FROM")) {
        return;
      }
      tokens.expect("FROM");
    }
    expressions.expression();
  }

  private void extract() {
    datePart();
    operandAfter("FROM");
  }

  private void dateArithmetic() {
    datePart();
    operandAfter(",");
    operandAfter(",");
  }

  private void datePart() {
    if (!acceptName(DATE_PARTS)) {
      throw Refusals.malformed("Expected one of: " + DATE_PARTS);
    }
  }

  private boolean acceptName(List<String> names) {
    boolean found = tokens.is(Token.Kind.NAME) && names.contains(nameOf(tokens.peek()));
    if (found) {
      tokens.next();
    }
    return found;
  }

  private Node unsupported(String typeName, Runnable rest) {
    Token keyword = tokens.next();
    rest.run();
    return new Node.Unsupported(keyword, typeName);
  }

  private void cases() {
    if (!tokens.is("WHEN")) {
      expressions.expression();
    }
    tokens.expect("WHEN", "Expected a WHEN clause in CASE");
    do {
      expressions.expression();
      operandAfter("THEN");
    } while (tokens.accept("WHEN"));
    if (tokens.is("ELSE")) {
      operandAfter("ELSE");
    }
    tokens.expect("END");
  }

  private void cast() {
    tokens.expect("(", "Missing left parenthesis after cast");
    expressions.expression();
    tokens.expect("AS");
    types().type();
    tokens.expect(")");
  }

  private Node row() {
    Token open = tokens.peek();
    tokens.expect("(", "Expected LEFT_PAREN for row value constructor");
    return new Node.Sequence(open, false, expressions.expressionsUntil(")"));
  }

  private void operandAfter(String separator) {
    tokens.expect(separator);
    expressions.expression();
  }

  private TypeParser types() {
    return new TypeParser(tokens, expressions);
  }
}
