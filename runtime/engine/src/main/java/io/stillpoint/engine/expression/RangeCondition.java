package io.stillpoint.engine.expression;

import io.stillpoint.format.item.AttributeValue;
import java.util.List;

/**
 * A condition on a range key.
 *
 * @param operands two for {@link Operator#BETWEEN}, lower then upper, else one
 */
public record RangeCondition(Operator operator, List<AttributeValue> operands) {
  /** How the key compares with the operands. */
  public enum Operator {
    EQUAL,
    LESS,
    LESS_OR_EQUAL,
    GREATER,
    GREATER_OR_EQUAL,
    BETWEEN,
    BEGINS_WITH
  }

  public RangeCondition {
    operands = List.copyOf(operands);
  }
}
