package io.stillpoint.engine.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * Parses a statement's {@code Condition}.
 *
 * @param templates reads a value that may have variables
 * @see <a
 *     href="https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements_condition_operators.html">Condition
 *     operators</a>
 */
record ConditionParser(
    Effect effect, LocalResources local, Notes notes, Function<Element, Template> templates) {
  /** The type that an operator compares, and how it parses each of the policy's values. */
  private record Syntax<T>(ValueType<T> type, Function<Element, Operand<T>> operand) {}

  List<Condition> parse(Element block) {
    List<Condition> conditions = new ArrayList<>();
    block
        .members()
        .forEach((operator, keys) ->
            keys.nonEmptyMembers()
                .forEach((key, values) -> conditions.add(parse(operator, key, values))));
    return conditions;
  }

  private Condition parse(String operatorName, String keyName, Element values) {
    Operator operator = Operator.parse(operatorName);
    String key =
        notes
            .skipIfHarmless(
                effect, operator.canHoldWithoutKey(), () -> ConditionKeys.parse(keyName, values))
            .orElse(null);
    if (key == null) {
      return Condition.NEVER;
    }
    boolean isNull = operatorName.equals("Null");
    if (!isNull
        && operator.quantifier() == Operator.Quantifier.NONE
        && ConditionKeys.isMultivalued(key)) {
      notes.warnOfDifference(
          values,
          "the key is a set, whose values AWS matches only with ForAllValues: or ForAnyValue:",
          "Put one of them before " + operatorName);
    }
    return new Condition(
        operatorName + " on " + keyName,
        operator,
        key,
        values.list().stream().map(Element::text).toList(),
        isNull ? nullCheck(values) : comparison(operator, key, syntax(operator, values), values));
  }

  private static Condition.Check nullCheck(Element operands) {
    List<String> expected = operands.list().stream().map(ValueType.BOOLEAN::parse).toList();
    return (values, context) -> expected.contains(String.valueOf(values.isEmpty()));
  }

  private <T> Comparison<T> comparison(
      Operator operator, String key, Syntax<T> syntax, Element values) {
    List<Operand<T>> operands = new ArrayList<>();
    for (Element value : values.list()) {
      notes
          .skipIfHarmless(effect, operator.negated(), () -> operand(key, syntax, value))
          .ifPresent(operands::add);
    }
    return new Comparison<>(effect, operator, syntax.type(), Operand.anyOf(operands));
  }

  private <T> Operand<T> operand(String key, Syntax<T> syntax, Element value) {
    // Under any other key, an ARN is the application's data.
    if (key.equals(ConditionKeys.PRINCIPAL_ARN) && value.text().startsWith("arn:")) {
      local.check(value);
    }
    return syntax.operand().apply(value);
  }

  private Syntax<?> syntax(Operator operator, Element where) {
    return switch (operator.comparison()) {
      case "StringEquals" -> string(value -> value.asText(text -> text::equals));
      case "StringEqualsIgnoreCase" ->
          string(value -> value.asText(text -> text::equalsIgnoreCase));
      case "StringLike" -> string(value -> value.asPattern(Wildcard::compile));
      case "ArnEquals", "ArnLike" -> new Syntax<>(ValueType.STRING, this::arn);
      case "Bool" -> new Syntax<>(ValueType.BOOLEAN, this::bool);
      case "BinaryEquals" -> constant(ValueType.BINARY, bytes -> bytes::equals);
      case "IpAddress" -> constant(ValueType.ADDRESS, range -> range::contains);
      case "NumericEquals" -> ordered(ValueType.NUMBER, order -> order == 0);
      case "NumericLessThan" -> ordered(ValueType.NUMBER, order -> order < 0);
      case "NumericLessThanEquals" -> ordered(ValueType.NUMBER, order -> order <= 0);
      case "NumericGreaterThan" -> ordered(ValueType.NUMBER, order -> order > 0);
      case "NumericGreaterThanEquals" -> ordered(ValueType.NUMBER, order -> order >= 0);
      case "DateEquals" -> ordered(ValueType.DATE, order -> order == 0);
      case "DateLessThan" -> ordered(ValueType.DATE, order -> order < 0);
      case "DateLessThanEquals" -> ordered(ValueType.DATE, order -> order <= 0);
      case "DateGreaterThan" -> ordered(ValueType.DATE, order -> order > 0);
      case "DateGreaterThanEquals" -> ordered(ValueType.DATE, order -> order >= 0);
      default ->
          throw where.refuse(
              "the operator is not supported", "Use one from docs/operating/policy-reference.md");
    };
  }

  private Syntax<String> string(Function<Template, Operand<String>> operand) {
    return new Syntax<>(ValueType.STRING, templates.andThen(operand));
  }

  private Operand<String> arn(Element value) {
    Template template = templates.apply(value);
    if (template.keys().isEmpty()) {
      ArnPattern.requireArn(value);
    }
    return template.asPattern(ArnPattern::compile);
  }

  private Operand<String> bool(Element value) {
    Template template = templates.apply(value);
    return template.keys().isEmpty()
        ? Operand.of(ValueType.BOOLEAN.parse(value)::equals)
        : template.asText(text -> text::equalsIgnoreCase);
  }

  private static <T> Syntax<T> constant(ValueType<T> type, Function<T, Predicate<T>> test) {
    return new Syntax<>(type, value -> Operand.of(test.apply(type.parse(value))));
  }

  private static <T extends Comparable<T>> Syntax<T> ordered(
      ValueType<T> type, IntPredicate order) {
    return constant(type, bound -> value -> order.test(value.compareTo(bound)));
  }
}
