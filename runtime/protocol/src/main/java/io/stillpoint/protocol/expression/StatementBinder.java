package io.stillpoint.protocol.expression;

import io.stillpoint.format.item.AttributeValue;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Binds the clauses of a PartiQL statement. Each method throws a ValidationException if an operand
 * or path is invalid.
 *
 * @param values the value of each placeholder in the statement's syntax trees
 */
public record StatementBinder(Map<String, AttributeValue> values) {
  /** Binds a WHERE clause. */
  public Condition condition(Syntax where) {
    return new Condition(ExpressionKind.STATEMENT, where, newBinding());
  }

  /** Binds the SET and REMOVE clauses. */
  public UpdateProgram update(Syntax.Update update) {
    return new UpdateBinder(newBinding()).bind(update);
  }

  /**
   * Binds a select list. Unlike a ProjectionExpression, it returns every value at the top level,
   * named after the end of its path: {@code a.b[0]} becomes {@code b[0]}.
   */
  public Projection columns(List<Syntax.Path> selected) {
    Binding binding = newBinding();
    Map<String, DocumentPath> columns = new LinkedHashMap<>();
    for (Syntax.Path syntax : selected) {
      DocumentPath path = binding.path(syntax);
      if (columns.put(columnName(path), path) != null) {
        throw binding.invalid("Duplicate identifiers in select clause: " + columnName(path));
      }
    }
    // Rejects overlapping paths, which could make a result far larger than its item.
    // DynamoDB's error names the later path first.
    PathTree.of(List.copyOf(columns.values()).reversed(), binding);
    return new Projection(
        (item, deadline) -> {
          Scope scope = new Scope(item, deadline);
          Map<String, AttributeValue> row = new HashMap<>();
          columns.forEach((name, path) -> row.computeIfAbsent(name, absent -> scope.valueAt(path)));
          return row;
        },
        binding);
  }

  /** Binds a select list like a ProjectionExpression. */
  public Projection paths(List<Syntax.Path> selected) {
    Binding binding = newBinding();
    return new Projection(
        PathTree.of(selected.stream().map(binding::path).toList(), binding), binding);
  }

  private static String columnName(DocumentPath path) {
    StringBuilder name = new StringBuilder();
    for (DocumentPath.Element element : path.elements()) {
      if (element instanceof DocumentPath.Attribute attribute) {
        name.setLength(0);
        name.append(attribute.name());
      } else {
        name.append(element);
      }
    }
    return name.toString();
  }

  private Binding newBinding() {
    return new Binding(ExpressionKind.STATEMENT, new Placeholders(Map.of(), values));
  }
}
