package io.stillpoint.protocol.partiql;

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
import org.jspecify.annotations.Nullable;

/**
 * Finds the conditions that a WHERE clause places on the key of a table or index. Methods throw a
 * ValidationException if such a condition has a value of the wrong type.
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
   */
  public @Nullable Map<String, AttributeValue> itemKey() {
    Map<String, AttributeValue> item = new HashMap<>();
    for (KeyAttribute attribute : key.attributes()) {
      for (Syntax part : conjuncts(root)) {
        List<RangeCondition> conditions = conditionsOn(attribute, part);
        if (conditions.size() == 1 && conditions.get(0).operator() == Operator.EQUAL) {
          item.putIfAbsent(
              attribute.name(), checkType(attribute, conditions.get(0).operands().get(0)));
        }
      }
      if (!item.containsKey(attribute.name())) {
        return null;
      }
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

  /** Returns whether the clause, or a part of its outermost AND, is a partition key condition. */
  public boolean namesPartitionOutsideOr() {
    return firstOperatorOn(key.hash(), conjuncts(root)) != null;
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

  /** Returns a value after checking that it has a key attribute's type. */
  public static AttributeValue checkType(KeyAttribute attribute, AttributeValue value) {
    if (value.type() != attribute.type()) {
      throw ServiceException.validation(
          "Key attribute's data type should match its data type in table's schema: Key "
              + attribute.name());
    }
    return value;
  }
}
