package io.stillpoint.protocol.partiql;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** Parses the names of types, and the literals that begin with one. */
record TypeParser(Tokens tokens, ExpressionParser expressions) {
  /** Types whose names are not known to be reserved. */
  private static final Set<String> SIZED_INTEGERS =
      Set.of("INT2", "INT4", "INT8", "INTEGER2", "INTEGER4", "INTEGER8", "BIGINT");

  private static final Pattern DATE = Pattern.compile("\\d{4}-\\d\\d-\\d\\d");
  private static final Pattern TIME =
      Pattern.compile("\\d\\d:\\d\\d:\\d\\d(\\.\\d*)?([+-]\\d\\d:\\d\\d)?");

  /** Parses a type, and returns its name without parameters. */
  String type() {
    Token token = tokens.next();
    String name = token.text().toUpperCase(Locale.ROOT);
    int allowed =
        token.kind() == Token.Kind.NAME && SIZED_INTEGERS.contains(name) ? 0 : maxParameters(token);
    List<Node> parameters = tokens.accept("(") ? expressions.expressionsUntil(")") : List.of();
    if (token.is("TIME")) {
      if (!parameters.isEmpty()) {
        requirePrecision(parameters.getFirst().token());
      }
      timeZone();
    }
    if (parameters.size() > allowed) {
      throw Refusals.malformed(
          "CAST for " + FunctionParser.nameOf(token) + " must have arity of 0.." + allowed);
    }
    for (Node parameter : parameters) {
      if (!(parameter instanceof Node.Literal(Token value) && value.isUnsignedInteger())) {
        throw Refusals.malformed("Type parameter must be an unsigned integer literal");
      }
    }
    return name;
  }

  private static int maxParameters(Token type) {
    return switch (type.spelling()) {
      case "DECIMAL", "NUMERIC" -> 2;
      case "FLOAT", "REAL", "TIME", "CHARACTER", "CHARACTER VARYING" -> 1;
      case "MISSING", "NULL", "BOOLEAN", "SMALLINT", "INTEGER", "DOUBLE PRECISION" -> 0;
      case "TIMESTAMP", "DATE", "STRING", "SYMBOL", "CLOB", "BLOB" -> 0;
      case "STRUCT", "TUPLE", "LIST", "SEXP", "BAG" -> 0;
      default -> throw Refusals.malformed("Expected type name");
    };
  }

  /** Parses what follows the keyword DATE. */
  void date() {
    if (!DATE.matcher(string("date string followed by the keyword DATE")).matches()) {
      throw Refusals.malformed("Expected DATE string to be of the format yyyy-MM-dd");
    }
  }

  /** Parses what follows the keyword TIME. */
  void time() {
    if (tokens.accept("(")) {
      requirePrecision(tokens.next());
      tokens.expect(")");
    }
    timeZone();
    String time = string("time string followed by the keyword TIME OR TIME WITH TIME ZONE");
    if (!TIME.matcher(time.replace(" ", "")).matches()) {
      throw Refusals.malformed(
          "Invalid format for time string. Expected format is"
              + " \"TIME [(p)] [WITH TIME ZONE] HH:MM:SS[.ddddd...][+|-HH:MM]\"");
    }
  }

  private String string(String description) {
    if (!tokens.is(Token.Kind.STRING)) {
      throw Refusals.malformed("Expected " + description + ", found " + tokens.peek().ionType());
    }
    return tokens.next().text();
  }

  private void timeZone() {
    if (tokens.is(Token.Kind.KEYWORD)) {
      List.of("WITH", "TIME", "ZONE").forEach(tokens::expect);
    }
  }

  private static void requirePrecision(Token precision) {
    if (!precision.isUnsignedInteger() || !precision.text().matches("0*[0-9]")) {
      throw Refusals.malformed("Expected integer value between 0 and 9 for precision");
    }
  }
}
