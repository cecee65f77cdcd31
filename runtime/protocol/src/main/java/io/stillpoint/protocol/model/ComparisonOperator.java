package io.stillpoint.protocol.model;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.Syntax;
import io.stillpoint.protocol.expression.Values;
import java.util.List;

/**
 * The operators of legacy conditions (API Reference, Condition), in the order of DynamoDB's error
 * message.
 */
enum ComparisonOperator {
  IN,
  NULL,
  BETWEEN,
  LT,
  NOT_CONTAINS,
  EQ,
  GT,
  NOT_NULL,
  NE,
  LE,
  BEGINS_WITH,
  GE,
  CONTAINS;

  /** Returns whether the operator can appear in KeyConditions. */
  boolean isIndexable() {
    return switch (this) {
      case EQ, LT, LE, GT, GE, BETWEEN, BEGINS_WITH -> true;
      case NE, IN, NULL, NOT_NULL, CONTAINS, NOT_CONTAINS -> false;
    };
  }

  boolean acceptsCount(int operands) {
    return switch (this) {
      case NULL, NOT_NULL -> operands == 0;
      case BETWEEN -> operands == 2;
      case IN -> operands > 0;
      default -> operands == 1;
    };
  }

  private boolean acceptsType(AttributeValue.Type type) {
    return switch (type) {
      case S, B -> true;
      case N -> this != BEGINS_WITH;
      case BOOL, NULL -> this == EQ || this == NE || this == CONTAINS || this == NOT_CONTAINS;
      case SS, NS, BS, L, M -> this == EQ || this == NE;
    };
  }

  /** Validates the operands and returns the equivalent condition. */
  Syntax translate(String attribute, List<AttributeValue> operands) {
    validate(operands);
    Syntax path = Parameters.legacyPath(attribute);
    List<Syntax> values = operands.stream().<Syntax>map(Syntax.Literal::new).toList();
    return switch (this) {
      case EQ -> new Syntax.Comparison("=", path, values.get(0));
      case NE -> new Syntax.Comparison("<>", path, values.get(0));
      case LT -> new Syntax.Comparison("<", path, values.get(0));
      case LE -> new Syntax.Comparison("<=", path, values.get(0));
      case GT -> new Syntax.Comparison(">", path, values.get(0));
      case GE -> new Syntax.Comparison(">=", path, values.get(0));
      case BETWEEN -> new Syntax.Between(path, values.get(0), values.get(1));
      // The IN of expressions would limit the number of operands.
      case IN ->
          new Syntax.Or(
              values.stream()
                  .<Syntax>map(value -> new Syntax.Comparison("=", path, value))
                  .toList());
      case NULL -> call("attribute_not_exists", path);
      case NOT_NULL -> call("attribute_exists", path);
      case BEGINS_WITH -> call("begins_with", path, values.get(0));
      case CONTAINS -> call("contains", path, values.get(0));
      // Unlike NE, this operator is false for a missing attribute.
      case NOT_CONTAINS ->
          new Syntax.And(
              List.of(
                  call("attribute_exists", path),
                  new Syntax.Not(call("contains", path, values.get(0)))));
    };
  }

  private static Syntax call(String function, Syntax... arguments) {
    return new Syntax.Call(function, List.of(arguments));
  }

  private void validate(List<AttributeValue> operands) {
    if (!acceptsCount(operands.size())) {
      throw ServiceException.invalidParameter(
          "Invalid number of argument(s) for the " + this + " ComparisonOperator");
    }
    if (operands.isEmpty()) {
      return;
    }
    AttributeValue.Type type = operands.get(0).type();
    if (operands.stream().anyMatch(operand -> operand.type() != type)) {
      throw ServiceException.invalidParameter(
          "AttributeValues inside AttributeValueList must be of same type");
    }
    if (!acceptsType(type)) {
      throw ServiceException.invalidParameter(
          "ComparisonOperator " + this + " is not valid for " + type + " AttributeValue type");
    }
    if (this == BETWEEN && Values.compare(operands.get(0), operands.get(1)).orElseThrow() > 0) {
      throw Input.invalid(
          "The BETWEEN condition was provided a range where the lower bound is greater than the"
              + " upper bound");
    }
  }
}
