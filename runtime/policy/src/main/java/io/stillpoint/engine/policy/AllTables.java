package io.stillpoint.engine.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Rewrites statements so that one evaluation tells whether an action is allowed on every item of
 * every possible table. It errs toward denial: an Allow counts only if it makes no distinction
 * among tables or items, and a Deny counts if it could apply to any.
 */
final class AllTables {
  private AllTables() {}

  /**
   * Returns the statement as it counts for a request on {@code table/*}, or empty if it does not.
   */
  static Optional<Statement> rewrite(Statement statement, AccessRequest request) {
    List<Condition> general =
        statement.conditions().stream()
            .filter(condition -> !distinguishes(condition::holds, request.context()))
            .toList();
    if (statement.effect() == Effect.DENY) {
      return Optional.of(
          new Statement(
              statement.source(),
              Effect.DENY,
              statement.actions(),
              Target.Principals.EVERYONE,
              general));
    }
    boolean universal =
        general.size() == statement.conditions().size() && coversAll(statement.target(), request);
    return universal ? Optional.of(statement) : Optional.empty();
  }

  /** Says why a statement counts for a request on {@code table/*} or not. */
  static StatementResult explain(Statement statement, AccessRequest request) {
    Optional<Statement> rewritten = rewrite(statement, request);
    return rewritten.isEmpty() && statement.actions().contains(request.action())
        ? statement.mismatch("the statement does not cover every table and item")
        : rewritten.orElse(statement).explain(List.of(), request);
  }

  /** Only a wildcard matches both the name {@code *} and the empty name. */
  private static boolean coversAll(Target target, AccessRequest request) {
    String unnamed = request.resource().substring(0, request.resource().length() - 1);
    return target instanceof Target.Resources resources
        && !resources.negated()
        && !distinguishes(resources.patterns()::bind, request.context())
        && resources.patterns().bind(request.context()).test(unnamed);
  }

  /** Returns whether a part of a statement reads a key that differs among tables or items. */
  private static boolean distinguishes(Consumer<RequestContext> part, RequestContext context) {
    List<String> read = new ArrayList<>();
    part.accept(key -> {
      read.add(key);
      return context.values(key);
    });
    return read.stream()
        .anyMatch(key ->
            key.startsWith("dynamodb:")
                || key.startsWith(ConditionKeys.RESOURCE_TAG)
                || key.equals(ConditionKeys.TABLE_NAME));
  }
}
