package io.stillpoint.protocol.partiql;

import static java.util.Objects.requireNonNull;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.RangeCondition;
import io.stillpoint.protocol.expression.RangeCondition.Operator;
import io.stillpoint.protocol.expression.Syntax;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the conditions that a WHERE clause places on the key of a table or index.
 *
 * @param root null if the statement has no WHERE clause
 */
public record WhereClause(
    @Nullable Syntax root, Map<String, AttributeValue> values, KeySchema key) {
  static List<Syntax> conjuncts(@Nullable Syntax condition) {
    if (condition == null) {
      return List.of();
    }
    return condition instanceof Syntax.And and ? and.parts() : List.of(condition);
  }

  /**
   * Returns the key of the only item that can match, or null if a key attribute has no equality.
   *
   * @throws ServiceException VALIDATION if a value of that key has the wrong type
   */
  public @Nullable Map<String, AttributeValue> itemKey() {
    Map<String, AttributeValue> item = new HashMap<>();
    for (KeyAttribute attribute : key.attributes()) {
      for (Syntax part : conjuncts(root)) {
        List<RangeCondition> conditions = conditionsOn(attribute, part);
        if (conditions.size() == 1 && conditions.get(0).operator() == Operator.EQUAL) {
          item.putIfAbsent(attribute.name(), conditions.get(0).operands().get(0));
        }
      }
      if (!item.containsKey(attribute.name())) {
        return null;
      }
    }
    for (KeyAttribute attribute : key.attributes()) {
      checkType(attribute, requireNonNull(item.get(attribute.name())));
    }
    return item;
  }

  /** Returns whether the clause consists only of key conditions that a query can apply together. */
  public boolean isKeyConditionOnly() {
    List<Syntax> parts = conjuncts(root);
    int constrained = 0;
    for (KeyAttribute attribute : key.attributes()) {
      Operator operator = firstOperatorOn(attribute, parts);
      if (operator != null) {
        constrained++;
      }
      if (operator != Operator.EQUAL) {
        break;
      }
    }
    return constrained == parts.size();
  }

  private @Nullable Operator firstOperatorOn(KeyAttribute attribute, List<Syntax> parts) {
    for (Syntax part : parts) {
      List<RangeCondition> conditions = conditionsOn(attribute, part);
      if (!conditions.isEmpty()) {
        return conditions.get(0).operator();
      }
    }
    return null;
  }

  /**
   * Converts a predicate to key conditions, of which a matching item meets one. Returns an empty
   * list unless the predicate compares the attribute with values. The partition key needs an
   * equality.
   */
  List<RangeCondition> conditionsOn(KeyAttribute attribute, @Nullable Syntax predicate) {
    if (predicate instanceof Syntax.Comparison comparison && !comparison.operator().equals("<>")) {
      boolean first = comparison.left() instanceof Syntax.Path;
      return condition(
          attribute,
          Operator.of(comparison.operator(), first),
          first ? comparison.left() : comparison.right(),
          List.of(first ? comparison.right() : comparison.left()));
    } else if (predicate instanceof Syntax.Between between) {
      return condition(
          attribute,
          Operator.BETWEEN,
          between.operand(),
          List.of(between.lower(), between.upper()));
    } else if (predicate instanceof Syntax.Call call
        && call.function().equals("begins_with")
        && call.arguments().size() == 2) {
      return condition(
          attribute, Operator.BEGINS_WITH, call.arguments().get(0), call.arguments().subList(1, 2));
    } else if (predicate instanceof Syntax.In in) {
      return condition(attribute, Operator.EQUAL, in.operand(), in.candidates()).stream()
          .flatMap(all -> all.operands().stream())
          .map(value -> new RangeCondition(Operator.EQUAL, List.of(value)))
          .toList();
    }
    return List.of();
  }

  private List<RangeCondition> condition(
      KeyAttribute attribute, Operator operator, Syntax subject, List<Syntax> operands) {
    if (!subject.equals(Syntax.Path.of(attribute.name()))
        || (operator != Operator.EQUAL && key.partition().contains(attribute))) {
      return List.of();
    }
    List<AttributeValue> bound = new ArrayList<>(operands.size());
    for (Syntax operand : operands) {
      if (!(operand instanceof Syntax.ValuePlaceholder value)) {
        return List.of();
      }
      bound.add(values.get(value.placeholder()));
    }
    return List.of(new RangeCondition(operator, bound));
  }

  /** Returns the top-level attribute of each path in a condition, with duplicates. */
  static Stream<String> attributesOf(Syntax condition) {
    Stream.Builder<String> names = Stream.builder();
    addAttributes(condition, names);
    return names.build();
  }

  private static void addAttributes(Syntax node, Stream.Builder<String> names) {
    if (node instanceof Syntax.Path path && path.steps().get(0) instanceof Syntax.Step.Name top) {
      names.add(top.name());
    }
    List<Syntax> children =
        switch (node) {
          case Syntax.And and -> and.parts();
          case Syntax.Or or -> or.parts();
          case Syntax.Not not -> List.of(not.part());
          case Syntax.Call call -> call.arguments();
          case Syntax.Comparison comparison -> List.of(comparison.left(), comparison.right());
          case Syntax.Arithmetic sum -> List.of(sum.left(), sum.right());
          case Syntax.Between range -> List.of(range.operand(), range.lower(), range.upper());
          case Syntax.In in ->
              Stream.concat(Stream.of(in.operand()), in.candidates().stream()).toList();
          case Syntax.Path _, Syntax.Value _, Syntax.Update _, Syntax.Projected _ -> List.of();
        };
    children.forEach(child -> addAttributes(child, names));
  }

  /** Checks that a value has a key attribute's type. */
  public static void checkType(KeyAttribute attribute, AttributeValue value) {
    if (value.type() != attribute.type()) {
      throw wrongType(attribute, value);
    }
  }

  static ServiceException wrongType(KeyAttribute attribute, AttributeValue value) {
    return ServiceException.validation(
        switch (value.type()) {
          case S, N, B ->
              "Key attribute's data type should match its data type in table's schema: Key "
                  + attribute.name();
          default ->
              "Key value must be of type S, N, or B. Key name: %s, Key type: %s"
                  .formatted(attribute.name(), value.type());
        });
  }
}
