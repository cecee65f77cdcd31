package io.stillpoint.engine.expression;

import io.stillpoint.format.item.AttributeValue;
import java.util.List;

/**
 * A condition on a range key.
 *
 * @param operands the lower and upper bound for {@link Operator#BETWEEN}; one value for every other
 *     operator
 */
public record RangeCondition(Operator operator, List<AttributeValue> operands) {
  /** The comparison between the key and the operands. */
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
