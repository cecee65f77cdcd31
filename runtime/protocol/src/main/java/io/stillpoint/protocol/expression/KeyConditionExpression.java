package io.stillpoint.protocol.expression;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.RangeCondition.Operator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A KeyConditionExpression that is bound to a request and is valid as a general condition.
 *
 * <p>{@link #conditions} applies the stricter rules for key conditions. It is a separate step
 * because DynamoDB reports unused placeholders first.
 */
public final class KeyConditionExpression {
  private final Syntax expression;
  private final Binding binding;

  KeyConditionExpression(Syntax expression, Binding binding) {
    this.expression = expression;
    this.binding = binding;
  }

  /**
   * Extracts the condition on each attribute.
   *
   * @throws ServiceException unless the expression is a conjunction of comparisons, each between
   *     one attribute and values
   */
  public KeyConditions conditions() {
    Map<String, @Nullable RangeCondition> conditions = new LinkedHashMap<>();
    collect(expression, conditions);
    return new KeyConditions(conditions);
  }

  private void collect(Syntax part, Map<String, @Nullable RangeCondition> conditions) {
    switch (part) {
      case Syntax.And and -> and.parts().forEach(inner -> collect(inner, conditions));
      case Syntax.Comparison comparison -> {
        if (!comparison.operator().equals("<>")) {
          comparison(comparison, conditions);
        } else if (comparison.right() instanceof Syntax.Literal) {
          // Only the legacy parameter has literals.
          conditions.put(binding.path((Syntax.Path) comparison.left()).topLevel(), null);
        } else {
          throw invalidOperator("<>");
        }
      }
      case Syntax.Between between -> {
        List<Syntax> operands = List.of(between.operand(), between.lower(), between.upper());
        add(Operator.BETWEEN, "BETWEEN", operands, conditions);
      }
      case Syntax.Call call when call.function().equals("begins_with") ->
          add(Operator.BEGINS_WITH, "begins_with", call.arguments(), conditions);
      default -> throw invalidOperator(operator(part));
    }
  }

  private static String operator(Syntax part) {
    if (part instanceof Syntax.Call call) {
      return call.function();
    }
    if (part instanceof Syntax.Or) {
      return "OR";
    }
    return part instanceof Syntax.Not ? "NOT" : "IN";
  }

  private static ServiceException invalidOperator(String operator) {
    return ServiceException.validation(
        "Invalid operator used in KeyConditionExpression: " + operator);
  }

  private void comparison(
      Syntax.Comparison comparison, Map<String, @Nullable RangeCondition> conditions) {
    boolean attributeFirst = comparison.left() instanceof Syntax.Path;
    Operator operator = Operator.of(comparison.operator(), attributeFirst);
    List<Syntax> operands =
        attributeFirst
            ? List.of(comparison.left(), comparison.right())
            : List.of(comparison.right(), comparison.left());
    add(operator, comparison.operator(), operands, conditions);
  }

  private void add(
      Operator operator,
      String operatorText,
      List<Syntax> operands,
      Map<String, @Nullable RangeCondition> conditions) {
    if (operands.stream().anyMatch(Syntax.Call.class::isInstance)) {
      throw ServiceException.validation("KeyConditionExpressions cannot contain nested operations");
    }
    long paths = operands.stream().filter(Syntax.Path.class::isInstance).count();
    if (paths > 1) {
      throw invalidCondition("Multiple attribute names used in one condition");
    }
    if (!(operands.get(0) instanceof Syntax.Path path)) {
      boolean keyMustBeFirst = operator == Operator.BETWEEN || operator == Operator.BEGINS_WITH;
      throw invalidCondition(
          keyMustBeFirst
              ? operatorText + " operator must have the key attribute as its first operand"
              : "No key attribute specified");
    }
    DocumentPath attribute = binding.path(path);
    if (attribute.isNested()) {
      throw ServiceException.validation(
          "KeyConditionExpressions cannot have conditions on nested attributes");
    }
    List<AttributeValue> values =
        operands.stream().skip(1).map(value -> binding.value((Syntax.Value) value)).toList();
    RangeCondition condition = new RangeCondition(operator, values);
    if (conditions.putIfAbsent(attribute.topLevel(), condition) != null) {
      throw ServiceException.validation(
          "Invalid KeyConditionExpression: KeyConditionExpressions must only contain one condition"
              + " per key");
    }
  }

  private static ServiceException invalidCondition(String reason) {
    return ServiceException.validation("Invalid condition in KeyConditionExpression: " + reason);
  }
}
