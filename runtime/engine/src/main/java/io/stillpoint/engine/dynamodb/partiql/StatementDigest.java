package io.stillpoint.engine.dynamodb.partiql;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.dynamodb.DigestBuilder;
import io.stillpoint.engine.item.write.RequestToken;
import io.stillpoint.protocol.expression.Syntax;
import io.stillpoint.protocol.model.ExecuteTransaction;
import io.stillpoint.protocol.partiql.BoundStatement;
import io.stillpoint.protocol.partiql.Statement;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Computes the digests that identify an ExecuteTransaction request. Its meaning is the syntax trees
 * with their values, so {@code SET n = 1} and {@code set n=1.0} are the same request.
 */
final class StatementDigest {
  private final DigestBuilder meaning = new DigestBuilder();

  private StatementDigest() {}

  /** Returns the request's token with its digests, or null if it has none. */
  static @Nullable RequestToken tokenOf(
      ExecuteTransaction request, List<BoundStatement> statements) {
    if (request.clientRequestToken() == null) {
      return null;
    }
    Bytes texts = Bytes.EMPTY;
    StatementDigest trees = new StatementDigest();
    DigestBuilder options = new DigestBuilder().addOption(request.returnConsumedCapacity());
    for (BoundStatement statement : statements) {
      texts = texts.concat(statement.digest());
      trees.add(statement);
      options.add(statement.request().returnsItemOnFailure() ? 1 : 0);
    }
    return new RequestToken(
        request.clientRequestToken(), texts.sha256(), trees.meaning.build(), options.build());
  }

  private void add(BoundStatement statement) {
    meaning.add(statement.table().name()).add(statement.values());
    switch (statement.syntax()) {
      case Statement.Insert insert -> add("INSERT", List.of(insert.item()));
      case Statement.Update update -> add("UPDATE", List.of(update.actions()));
      case Statement.Delete _ -> meaning.add("DELETE");
      case Statement.Exists _ -> meaning.add("EXISTS");
      case Statement.Select _ -> throw new IllegalArgumentException("A read stores no token");
    }
    add(statement.syntax().where());
  }

  private void add(@Nullable Syntax node) {
    switch (node) {
      case null -> meaning.add("none");
      case Syntax.Path(var steps) -> {
        meaning.add("path").add(steps.size());
        steps.forEach(this::add);
      }
      case Syntax.ValuePlaceholder(var name) -> meaning.add("placeholder").add(name);
      case Syntax.Literal(var value) -> meaning.add("literal").add(Map.of("value", value));
      case Syntax.Call(var function, var arguments) -> add(function + "()", arguments);
      case Syntax.Arithmetic(var operator, var left, var right) ->
          add(operator, List.of(left, right));
      case Syntax.Comparison(var operator, var left, var right) ->
          add(operator, List.of(left, right));
      case Syntax.Between(var operand, var lower, var upper) ->
          add("BETWEEN", List.of(operand, lower, upper));
      case Syntax.In(var operand, var candidates) -> {
        add("IN", candidates);
        add(operand);
      }
      case Syntax.And(var parts) -> add("AND", parts);
      case Syntax.Or(var parts) -> add("OR", parts);
      case Syntax.Not(var part) -> add("NOT", List.of(part));
      case Syntax.Projected(var paths) -> add("paths", paths);
      case Syntax.Update(var clauses) -> {
        meaning.add("clauses").add(clauses.size());
        clauses.forEach(this::add);
      }
    }
  }

  private void add(String operator, List<? extends Syntax> operands) {
    meaning.add(operator).add(operands.size());
    for (Syntax operand : operands) {
      add(operand);
    }
  }

  private void add(Syntax.Step step) {
    switch (step) {
      case Syntax.Step.Name(var name) -> meaning.add(".").add(name);
      case Syntax.Step.NamePlaceholder(var name) -> meaning.add("#").add(name);
      case Syntax.Step.Index(var digits) -> meaning.add("[]").add(digits);
    }
  }

  private void add(Syntax.Clause clause) {
    meaning.add(clause.kind().name()).add(clause.actions().size());
    for (Syntax.Action action : clause.actions()) {
      add(action.target());
      add(action.value());
      meaning.add(String.valueOf(action.targetType()));
    }
  }
}
