package io.stillpoint.protocol.partiql;

import io.stillpoint.protocol.partiql.Node.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Parses the statements that change data. */
record ModificationParser(Tokens tokens, ExpressionParser expressions) {
  private static final Set<String> CHANGES = Set.of("SET", "REMOVE", "INSERT INTO");
  private static final Set<String> VERSIONS =
      Set.of("ALL OLD", "ALL NEW", "MODIFIED OLD", "MODIFIED NEW");

  Node modification() {
    Token keyword = tokens.peek();
    if (tokens.accept("UPDATE")) {
      return new Node.Modification(keyword, target(), changes(), where(), returning());
    }
    if (tokens.accept("DELETE")) {
      tokens.expect("FROM", "Expected FROM after DELETE");
      return new Node.Modification(
          keyword, target(), List.of(new Change.Delete()), where(), returning());
    }
    if (tokens.accept("FROM")) {
      Node.Source source = new QueryParser(tokens, expressions).source(0);
      Node where = where();
      return new Node.Modification(keyword, source, changes(), where, returning());
    }
    return new Node.Modification(keyword, null, clause(), null, List.of());
  }

  private Node.Source target() {
    return new Node.Source(
        expressions.simplePath(), new QueryParser(tokens, expressions).aliases(), false);
  }

  private List<Change> changes() {
    List<Change> changes = new ArrayList<>();
    do {
      changes.addAll(clause());
    } while (CHANGES.contains(tokens.peek().spelling()));
    return changes;
  }

  /** Unlike PartiQL's, this REMOVE takes several paths, as that of an UpdateExpression does. */
  private List<Change> clause() {
    return switch (tokens.next().spelling()) {
      case "SET" -> tokens.separated(this::assignment);
      case "REMOVE" -> tokens.separated(() -> new Change.Remove(expressions.simplePath()));
      case "INSERT INTO" -> List.of(insertion());
      default -> throw Refusals.malformed("Expected data manipulation");
    };
  }

  private Change assignment() {
    Node target = expressions.simplePath();
    tokens.expect("=", "Expected '='");
    return new Change.Assign(target, expressions.expression());
  }

  private Change insertion() {
    Node target = expressions.simplePath();
    if (!tokens.accept("VALUE")) {
      expressions.expression();
      return new Change.Insert(target, null, List.of());
    }
    Node item = expressions.expression();
    List<Node.Clause> unsupported = new ArrayList<>();
    if (tokens.is("AT")) {
      unsupported.add(new Node.Clause(tokens.next(), "AT"));
      expressions.expression();
    }
    if (tokens.is("ON CONFLICT")) {
      unsupported.add(new Node.Clause(tokens.next(), "ON CONFLICT"));
      if (where() == null || !tokens.accept("DO NOTHING")) {
        throw Refusals.malformed("invalid ON CONFLICT syntax");
      }
    }
    if (tokens.is("RETURNING")) {
      unsupported.add(new Node.Clause(tokens.peek(), "RETURNING"));
      returning();
    }
    return new Change.Insert(target, item, unsupported);
  }

  private @Nullable Node where() {
    return tokens.accept("WHERE") ? expressions.expression() : null;
  }

  private List<Node.Returned> returning() {
    return tokens.accept("RETURNING") ? tokens.separated(this::returned) : List.of();
  }

  private Node.Returned returned() {
    Token version = tokens.next();
    if (!VERSIONS.contains(version.spelling())) {
      throw Refusals.malformed(
          "Expected ( MODIFIED | ALL ) ( NEW | OLD ) in each returning element.");
    }
    if (tokens.accept("*")) {
      return new Node.Returned(version, null);
    }
    Node column = expressions.expression();
    if (column instanceof Node.Path path && path.steps().size() > 1) {
      throw Refusals.malformed("More than two paths in RETURNING columns.");
    }
    if (!(column instanceof Node.Path
        || column instanceof Node.Name
        || column instanceof Node.Literal)) {
      throw Refusals.malformed("Unsupported syntax in RETURNING columns.");
    }
    return new Node.Returned(version, column);
  }
}
