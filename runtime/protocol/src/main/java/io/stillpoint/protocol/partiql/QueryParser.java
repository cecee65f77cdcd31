package io.stillpoint.protocol.partiql;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses SELECT and PIVOT, and the FROM clause. */
record QueryParser(Tokens tokens, ExpressionParser expressions) {
  Node query() {
    Token keyword = tokens.next();
    List<Node.Clause> unsupported = new ArrayList<>();
    List<Node.Column> columns = projection(keyword, unsupported);
    tokens.expect("FROM", "Expected FROM after SELECT list");
    Node.Source source = source(Operator.UNION.precedence());
    if (tokens.is("LET")) {
      unsupported.add(new Node.Clause(tokens.next(), "LET"));
      tokens.separated(this::variable);
    }
    Node where = tokens.accept("WHERE") ? expressions.clauseExpression() : null;
    List<Node.Order> orderBy = orderBy();
    if (tokens.is("GROUP")) {
      unsupported.add(new Node.Clause(tokens.next(), "GROUP BY"));
      groups();
    }
    for (String clause : List.of("HAVING", "LIMIT")) {
      if (tokens.accept(clause)) {
        unsupported.add(new Node.Clause(expressions.clauseExpression().token(), clause));
      }
    }
    return new Node.Select(keyword, columns, source, where, orderBy, unsupported);
  }

  private List<Node.Column> projection(Token keyword, List<Node.Clause> unsupported) {
    if (keyword.is("PIVOT")) {
      unsupported.add(new Node.Clause(keyword, "PIVOT"));
      expressions.expression();
      tokens.expect("AT");
      expressions.expression();
      return List.of();
    }
    if (!tokens.accept("ALL") && tokens.is("DISTINCT")) {
      unsupported.add(new Node.Clause(tokens.next(), "DISTINCT"));
    }
    if (tokens.is("VALUE")) {
      unsupported.add(new Node.Clause(tokens.next(), "VALUE"));
      expressions.expression();
      return List.of();
    }
    List<Node.Column> columns = new ArrayList<>();
    int entries = 0;
    do {
      entries++;
      if (!tokens.accept("*")) {
        columns.add(column());
      }
    } while (tokens.accept(","));
    if (entries > 1 && columns.size() < entries) {
      throw Refusals.malformed(
          "Other expressions may not be present in the select list when '*' is used without dot"
              + " notation.");
    }
    return columns;
  }

  private Node.Column column() {
    Node value = expressions.expression();
    if (value instanceof Node.Path path) {
      checkWildcards(path.steps());
    }
    return new Node.Column(value, alias());
  }

  /** A select list allows a wildcard only as in {@code a.b.*}. */
  private static void checkWildcards(List<Node.Step> steps) {
    boolean subscripted = false;
    for (int i = 0; i < steps.size(); i++) {
      Node.Step step = steps.get(i);
      if (step.key() == null && (step.bracketed() || i < steps.size() - 1)) {
        throw Refusals.malformed("Invalid use of * in select list");
      }
      if (step.key() == null && subscripted) {
        throw Refusals.malformed("Cannot use [] and * together in SELECT list expression");
      }
      subscripted |= step.bracketed();
    }
  }

  private Token variable() {
    expressions.expression();
    tokens.expect("AS", "Expected AS following LET expr");
    return tokens.name("Expected identifier for AS-alias");
  }

  private List<Node.Order> orderBy() {
    if (!tokens.accept("ORDER")) {
      return List.of();
    }
    tokens.expect("BY");
    return tokens.separated(() ->
        new Node.Order(expressions.expression(), !tokens.accept("ASC") && tokens.accept("DESC")));
  }

  private void groups() {
    tokens.accept("PARTIAL");
    tokens.expect("BY");
    for (Node.Column key :
        tokens.separated(() -> new Node.Column(expressions.clauseExpression(), alias()))) {
      if (!key.aliased() && key.value() instanceof Node.Literal(Token value) && isScalar(value)) {
        throw Refusals.malformed("Literals (including ordinals) not supported in GROUP BY");
      }
    }
    if (tokens.accept("GROUP")) {
      tokens.expect("AS", "Expected AS keyword");
      tokens.name("Expected identifier for GROUP name");
    }
  }

  /** Parses tables and their joins, up to an operator that has at most the given precedence. */
  Node.Source source(int precedence) {
    Node.Source first = table(precedence);
    boolean joined = first.joined();
    for (Join join = join(); join != null; join = join()) {
      joined = true;
      table(precedence);
      if (join == Join.CONDITIONAL) {
        tokens.expect("ON", "Expected 'ON'");
        expressions.above(precedence);
      }
    }
    return new Node.Source(first.table(), first.aliased(), joined);
  }

  private Node.Source table(int precedence) {
    if (tokens.is("UNPIVOT")) {
      Node unpivot = new Node.Unsupported(tokens.next(), "Unpivot");
      expressions.above(precedence);
      return new Node.Source(unpivot, aliases(), false);
    }
    if (!tokens.is("(") || tokens.peek(1).is("SELECT") || isScalar(tokens.peek(1))) {
      return new Node.Source(expressions.above(precedence), aliases(), false);
    }
    tokens.next();
    Node.Source inner = source(precedence);
    tokens.expect(")");
    return new Node.Source(inner.table(), aliases() || inner.aliased(), inner.joined());
  }

  private static boolean isScalar(Token token) {
    return token.kind() == Token.Kind.STRING
        || token.kind() == Token.Kind.NUMBER
        || token.is("TRUE")
        || token.is("FALSE");
  }

  private enum Join {
    CROSS,
    CONDITIONAL
  }

  /** Consumes a comma, or words such as LEFT OUTER JOIN. Returns null if there are none. */
  private @Nullable Join join() {
    if (tokens.accept(",")) {
      return Join.CROSS;
    }
    int words =
        switch (tokens.peek().spelling()) {
          case "LEFT", "RIGHT", "FULL" -> tokens.peek(1).is("OUTER") ? 2 : 1;
          case "INNER", "OUTER" -> 1;
          default -> 0;
        };
    boolean cross = tokens.peek(words).is("CROSS");
    if (!tokens.peek(cross ? words + 1 : words).is("JOIN")) {
      return null;
    }
    while (!tokens.accept("JOIN")) {
      tokens.next();
    }
    return cross ? Join.CROSS : Join.CONDITIONAL;
  }

  /** Consumes the aliases of a table, and returns whether it has any. */
  boolean aliases() {
    boolean as = alias();
    boolean at = aliasAfter("AT");
    return aliasAfter("BY") || as || at;
  }

  private boolean alias() {
    if (tokens.is(Token.Kind.NAME)) {
      tokens.next();
      return true;
    }
    return aliasAfter("AS");
  }

  private boolean aliasAfter(String keyword) {
    boolean found = tokens.accept(keyword);
    if (found) {
      tokens.name("Expected identifier for " + keyword + "-alias");
    }
    return found;
  }
}
