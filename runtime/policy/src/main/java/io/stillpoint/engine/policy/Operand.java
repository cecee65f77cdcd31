package io.stillpoint.engine.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** A value in a policy, against which a request's values are tested. */
@FunctionalInterface
interface Operand<T> {
  /** Substitutes any variables, and returns the test. */
  Predicate<T> bind(RequestContext context);

  static <T> Operand<T> of(Predicate<T> test) {
    return context -> test;
  }

  /** Returns an operand that matches what any of these matches. */
  static <T> Operand<T> anyOf(List<Operand<T>> operands) {
    if (operands.size() == 1) {
      return operands.get(0);
    }
    return context -> {
      List<Predicate<T>> tests = new ArrayList<>(operands.size());
      for (Operand<T> operand : operands) {
        tests.add(operand.bind(context));
      }
      return value -> {
        for (Predicate<T> test : tests) {
          if (test.test(value)) {
            return true;
          }
        }
        return false;
      };
    };
  }
}
