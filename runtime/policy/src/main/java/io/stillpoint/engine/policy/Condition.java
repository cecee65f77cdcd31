package io.stillpoint.engine.policy;

import java.util.List;

/**
 * One operator's test of one key.
 *
 * @param label the operator and key as the policy spells them
 * @param operands the policy's values
 */
record Condition(String label, Operator operator, String key, List<String> operands, Check check) {
  /** Stands for a test of a key that this server does not have. */
  static final Condition NEVER =
      new Condition(
          "on an unsupported key",
          Operator.parse("Bool"),
          "stillpoint:unsupported",
          List.of(),
          (values, context) -> false);

  @FunctionalInterface
  interface Check {
    /** Tests the request's values of the key. The context supplies variables. */
    boolean holds(List<String> values, RequestContext context);
  }

  boolean lacksKey(RequestContext context) {
    return context.values(key).isEmpty();
  }

  boolean holds(RequestContext context) {
    return check.holds(context.values(key), context);
  }
}
