package io.stillpoint.engine.policy;

/**
 * One question for the evaluator. An API request can raise several.
 *
 * @param action such as {@code dynamodb:GetItem}
 * @param resource an ARN, or {@code *} for an action without a resource
 */
public record AccessRequest(String action, String resource, RequestContext context) {}
