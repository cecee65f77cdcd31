package io.stillpoint.protocol.expression;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.key.KeyCodec;
import io.stillpoint.format.key.SortKeyLayout;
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
    BEGINS_WITH;

    /**
     * Returns the operator for one of {@code = < <= > >=}.
     *
     * @param attributeFirst whether the attribute is the left operand
     */
    public static Operator of(String comparator, boolean attributeFirst) {
      return switch (comparator) {
        case "<" -> attributeFirst ? LESS : GREATER;
        case "<=" -> attributeFirst ? LESS_OR_EQUAL : GREATER_OR_EQUAL;
        case ">" -> attributeFirst ? GREATER : LESS;
        case ">=" -> attributeFirst ? GREATER_OR_EQUAL : LESS_OR_EQUAL;
        default -> EQUAL;
      };
    }
  }

  public RangeCondition {
    operands = List.copyOf(operands);
  }

  /** Returns whether a value is the inclusive bound at which a read in some direction ends. */
  public boolean endsAt(AttributeValue value, boolean backward) {
    boolean inclusive =
        switch (operator) {
          case EQUAL, BETWEEN -> true;
          case LESS_OR_EQUAL -> !backward;
          case GREATER_OR_EQUAL -> backward;
          case LESS, GREATER, BEGINS_WITH -> false;
        };
    AttributeValue bound = backward ? operands.getFirst() : operands.getLast();
    return inclusive && KeyCodec.encode(bound).equals(KeyCodec.encode(value));
  }

  /** Returns the encoded sort keys that meet this condition. */
  public SortRange toSortRange(SortKeyLayout layout) {
    Bytes value = KeyCodec.encode(operands.get(0));
    return switch (operator) {
      case EQUAL -> layout.equalTo(value);
      case LESS -> layout.lessThan(value);
      case LESS_OR_EQUAL -> layout.atMost(value);
      case GREATER -> layout.greaterThan(value);
      case GREATER_OR_EQUAL -> layout.atLeast(value);
      case BETWEEN -> layout.between(value, KeyCodec.encode(operands.get(1)));
      case BEGINS_WITH -> layout.beginsWith(value);
    };
  }
}
