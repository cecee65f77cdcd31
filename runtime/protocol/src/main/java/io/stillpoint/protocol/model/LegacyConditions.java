package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Shape.member;
import static io.stillpoint.protocol.validation.Shape.string;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.Expression;
import io.stillpoint.protocol.expression.Syntax;
import io.stillpoint.protocol.validation.Constraint;
import io.stillpoint.protocol.validation.Shape;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Translates Expected, KeyConditions, QueryFilter and ScanFilter to syntax trees (Developer Guide,
 * "Legacy conditional parameters"). The caller has rejected requests that mix them with
 * expressions.
 */
final class LegacyConditions {
  private static final Constraint OPERATORS =
      Constraint.oneOf(
          Stream.of(ComparisonOperator.values()).map(Enum::name).toArray(String[]::new));
  private static final Shape.Member OPERANDS =
      member("AttributeValueList", Shape.list(Shape.Attribute.VALUE));

  static final Shape.Member EXPECTED =
      member(
          "Expected",
          Shape.map(
              Shape.element(
                  "ExpectedAttributeValue",
                  OPERANDS,
                  string("ComparisonOperator", OPERATORS),
                  member("Exists", Shape.Scalar.BOOLEAN),
                  member("Value", Shape.Attribute.VALUE)),
              Shape.PACKAGE + "ExpectedAttributeValue"));

  private LegacyConditions() {}

  /** Declares a parameter that maps attribute names to conditions. */
  static Shape.Member conditions(String parameter) {
    return member(
        parameter,
        Shape.map(
            Shape.element(
                "Condition",
                OPERANDS,
                string("ComparisonOperator", Constraint.present(), OPERATORS)),
            Shape.PACKAGE + "Condition"));
  }

  /** Returns a write's condition in either style, or null if it has none. */
  static @Nullable Expression condition(Input input) {
    return input.has("ConditionExpression")
        ? Expression.of(input.text("ConditionExpression"))
        : join(input, translate(input, "Expected", LegacyConditions::expectation));
  }

  /** Returns a read's filter in either style, or null if it has none. */
  static @Nullable Expression filter(Input input, String parameter) {
    return input.has("FilterExpression")
        ? Expression.of(input.text("FilterExpression"))
        : join(input, translate(input, parameter, LegacyConditions::comparison));
  }

  /** Returns a query's key condition in either style. One must be present. */
  static Expression keyCondition(Input input) {
    if (input.has("KeyConditionExpression")) {
      return new Expression.Text(input.requiredText("KeyConditionExpression"));
    }
    List<Syntax> parts = translate(input, "KeyConditions", LegacyConditions::keyComparison);
    // Only an index can have more than two key attributes.
    if (parts.isEmpty() || (parts.size() > 2 && !input.has("IndexName"))) {
      throw Input.invalid("Conditions can be of length 1 or 2 only");
    }
    return new Expression.Tree(new Syntax.And(parts));
  }

  private static List<Syntax> translate(
      Input input, String parameter, BiFunction<String, Input, Syntax> translator) {
    if (!input.has(parameter)) {
      return List.of();
    }
    return input.requiredStructMap(parameter).entrySet().stream()
        .map(entry -> translator.apply(entry.getKey(), entry.getValue()))
        .toList();
  }

  private static @Nullable Expression join(Input input, List<Syntax> parts) {
    String operator = input.text("ConditionalOperator");
    if (operator != null && parts.size() < 2) {
      throw Input.invalid(
          parts.isEmpty()
              ? "ConditionalOperator cannot be used without Filter or Expected"
              : "ConditionalOperator can only be used when Filter or Expected has two or more"
                  + " elements");
    }
    if (parts.isEmpty()) {
      return null;
    }
    return new Expression.Tree(
        "OR".equals(operator) ? new Syntax.Or(parts) : new Syntax.And(parts));
  }

  private static Syntax comparison(String attribute, Input condition) {
    return operator(condition)
        .translate(attribute, decode(condition.structList("AttributeValueList")));
  }

  /**
   * Translates an operator that no key supports to {@code <>}, which is rejected only against the
   * key schema: DynamoDB reports a missing table or index first.
   */
  private static Syntax keyComparison(String attribute, Input condition) {
    Syntax comparison = comparison(attribute, condition);
    return operator(condition).isIndexable()
        ? comparison
        : ComparisonOperator.NE.translate(attribute, List.of(AttributeValue.Null.INSTANCE));
  }

  private static Syntax expectation(String attribute, Input expected) {
    boolean hasValue = expected.has("Value");
    boolean hasList = expected.has("AttributeValueList");
    if (hasValue && hasList) {
      throw invalid("Value and AttributeValueList cannot be used together", attribute);
    }
    ComparisonOperator operator =
        expected.enumValue("ComparisonOperator", ComparisonOperator.class);
    if (operator == null) {
      operator = impliedOperator(attribute, expected);
    } else if (expected.has("Exists")) {
      throw invalid("Exists and ComparisonOperator cannot be used together", attribute);
    } else if (!hasValue && !hasList && !operator.acceptsCount(0)) {
      throw invalid(
          "Value or AttributeValueList must be used with ComparisonOperator: " + operator,
          attribute);
    }
    return operator.translate(
        attribute,
        decode(
            hasValue
                ? List.of(expected.struct("Value"))
                : expected.structList("AttributeValueList")));
  }

  /**
   * Returns the operator for the oldest form of an expectation, which has only Value and Exists.
   */
  private static ComparisonOperator impliedOperator(String attribute, Input expected) {
    if (expected.has("AttributeValueList")) {
      throw invalid("AttributeValueList can only be used with a ComparisonOperator", attribute);
    }
    boolean exists = expected.bool("Exists", true);
    if (exists && !expected.has("Value")) {
      throw invalid(
          "Value must be provided when Exists is " + (expected.has("Exists") ? "true" : "null"),
          attribute);
    }
    if (!exists && expected.has("Value")) {
      throw invalid("Value cannot be used when Exists is false", attribute);
    }
    return exists ? ComparisonOperator.EQ : ComparisonOperator.NULL;
  }

  private static ComparisonOperator operator(Input condition) {
    return condition.requiredEnumValue("ComparisonOperator", ComparisonOperator.class);
  }

  private static List<AttributeValue> decode(List<Input> values) {
    return values.stream().map(value -> AttributeValues.decode(value.object())).toList();
  }

  private static ServiceException invalid(String problem, String attribute) {
    return ServiceException.invalidParameter(problem + " for Attribute: " + attribute);
  }
}
