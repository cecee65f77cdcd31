package io.stillpoint.engine.policy;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A statement that can match a DynamoDB or STS action.
 *
 * @param actions every action that it applies to, without wildcards
 */
record Statement(
    Decision.Source source,
    Effect effect,
    Set<String> actions,
    Target target,
    List<Condition> conditions) {
  boolean matches(List<String> callerArns, AccessRequest request) {
    return actions.contains(request.action())
        && target.matches(callerArns, request)
        && findFailure(request.context()) == null;
  }

  /** Keeps only the conditions on partition keys, or returns empty if the rest does not match. */
  Optional<Statement> forOtherPartitionsOf(List<String> callerArns, AccessRequest request) {
    Predicate<Condition> onPartition = each -> ConditionKeys.isPartition(each.key());
    return withOnly(onPartition.negate()).matches(callerArns, request)
        ? Optional.of(withOnly(onPartition))
        : Optional.empty();
  }

  private Statement withOnly(Predicate<Condition> kept) {
    return new Statement(
        source, effect, actions, target, conditions.stream().filter(kept).toList());
  }

  StatementResult explain(List<String> callerArns, AccessRequest request) {
    if (!actions.contains(request.action())) {
      return mismatch("the action does not match");
    }
    if (!target.matches(callerArns, request)) {
      return mismatch("the " + target.mismatch(callerArns, request) + " does not match");
    }
    Condition failed = findFailure(request.context());
    if (failed != null) {
      return mismatch(
          "the condition "
              + failed.label()
              + " does not hold"
              + (failed.lacksKey(request.context()) ? ": the request lacks the key" : ""));
    }
    // A condition that holds for want of its key is the usual cause of a surprising match.
    String remarks =
        conditions.stream()
            .filter(condition -> condition.lacksKey(request.context()))
            .map(condition -> "; " + condition.label() + " holds because the request lacks the key")
            .collect(Collectors.joining());
    return new StatementResult(source, effect, true, "the statement matches" + remarks);
  }

  StatementResult mismatch(String reason) {
    return new StatementResult(source, effect, false, reason);
  }

  private @Nullable Condition findFailure(RequestContext context) {
    for (Condition condition : conditions) {
      if (!condition.holds(context)) {
        return condition;
      }
    }
    return null;
  }
}
