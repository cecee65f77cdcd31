package io.stillpoint.protocol.expression;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.format.item.AttributeValue;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Evaluates a condition on top-level attributes as DynamoDB's vector search does, for which {@code
 * 5} equals {@code 5.00000000000000001}. The numbers of both the condition and the item are rounded
 * to doubles, and then compared as usual. Immutable and thread-safe.
 */
final class DoubleFilter {
  /** A double tells apart all numbers of this many digits, so those need no rounding. */
  private static final int EXACT_DIGITS = 15;

  /** The largest double that is also a valid number. */
  private static final double LARGEST = Math.nextDown(1E126);

  private final Predicate<Scope> test;

  /** Compiles a condition that is known to be valid. */
  DoubleFilter(Syntax condition, Binding binding) {
    test = new ConditionBinder(binding).condition(round(condition, binding));
  }

  boolean test(Map<String, AttributeValue> item, Deadline deadline) {
    Map<String, AttributeValue> rounded = new HashMap<>(item);
    rounded.replaceAll((name, value) -> round(value));
    return test.test(new Scope(rounded, deadline));
  }

  private static Syntax round(Syntax part, Binding binding) {
    return switch (part) {
      case Syntax.Value value -> new Syntax.Literal(round(binding.value(value)));
      case Syntax.And and -> new Syntax.And(round(and.parts(), binding));
      case Syntax.Or or -> new Syntax.Or(round(or.parts(), binding));
      case Syntax.Not not -> new Syntax.Not(round(not.part(), binding));
      case Syntax.In in ->
          new Syntax.In(round(in.operand(), binding), round(in.candidates(), binding));
      case Syntax.Between(Syntax operand, Syntax lower, Syntax upper) ->
          new Syntax.Between(round(operand, binding), round(lower, binding), round(upper, binding));
      case Syntax.Comparison(String operator, Syntax left, Syntax right) ->
          new Syntax.Comparison(operator, round(left, binding), round(right, binding));
      case Syntax.Path _, Syntax.Call _, Syntax.Arithmetic _, Syntax.Update _, Syntax.Projected _ ->
          part;
    };
  }

  // A stream would need far more stack for each level of nesting.
  private static List<Syntax> round(List<Syntax> parts, Binding binding) {
    List<Syntax> rounded = new ArrayList<>(parts.size());
    for (Syntax part : parts) {
      rounded.add(round(part, binding));
    }
    return rounded;
  }

  private static AttributeValue round(AttributeValue value) {
    if (value instanceof AttributeValue.N(BigDecimal number) && number.precision() > EXACT_DIGITS) {
      return new AttributeValue.N(
          BigDecimal.valueOf(Math.clamp(number.doubleValue(), -LARGEST, LARGEST)));
    }
    return value;
  }
}
