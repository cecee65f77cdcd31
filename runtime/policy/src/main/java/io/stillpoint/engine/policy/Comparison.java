package io.stillpoint.engine.policy;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Compares a request's values with a policy's, for every operator but {@code Null}.
 *
 * <p>AWS leaves three cases open: a value of the wrong type, several values that disagree under an
 * operator without a quantifier, and a missing key under {@code ForAnyValue:...IfExists}. In each,
 * a Deny applies and an Allow does not.
 *
 * @see <a
 *     href="https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_condition-single-vs-multi-valued-context-keys.html">Multivalued
 *     context keys</a>
 */
record Comparison<T>(Effect effect, Operator operator, ValueType<T> type, Operand<T> operand)
    implements Condition.Check {
  @Override
  public boolean holds(List<String> values, RequestContext context) {
    if (values.isEmpty()) {
      return holdsWithoutKey();
    }
    boolean oneSuffices =
        switch (operator.quantifier()) {
          case ALL_VALUES -> false;
          case ANY_VALUE -> true;
          case NONE -> holdsInDoubt();
        };
    Predicate<T> test = operand.bind(context);
    for (String value : values) {
      if (passes(value, test) == oneSuffices) {
        return oneSuffices;
      }
    }
    return !oneSuffices;
  }

  private boolean holdsWithoutKey() {
    return switch (operator.quantifier()) {
      case ALL_VALUES -> true;
      case ANY_VALUE -> operator.ifExists() && holdsInDoubt();
      case NONE -> operator.ifExists() || operator.negated();
    };
  }

  private boolean passes(String text, Predicate<T> test) {
    Optional<T> value = type.reader().apply(text);
    return value.isEmpty() ? holdsInDoubt() : test.test(value.get()) != operator.negated();
  }

  private boolean holdsInDoubt() {
    return effect == Effect.DENY;
  }
}
