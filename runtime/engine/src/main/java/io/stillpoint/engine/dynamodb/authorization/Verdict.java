package io.stillpoint.engine.dynamodb.authorization;

import io.stillpoint.engine.dynamodb.Access;
import io.stillpoint.engine.policy.AccessRequest;
import io.stillpoint.engine.policy.Decision;
import io.stillpoint.engine.policy.Principal;

/**
 * A question for the evaluator, with its answer.
 *
 * @param principal the caller with all policies that were consulted, including the resource's
 */
public record Verdict(
    Access access, Principal principal, AccessRequest request, Decision decision) {}
