package io.stillpoint.engine.policy;

/**
 * Whether a statement matches a request.
 *
 * @param reason such as "the action does not match". It never has the value of a condition key
 */
public record StatementResult(
    Decision.Source source, Effect effect, boolean matched, String reason) {}
