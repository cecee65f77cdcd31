package io.stillpoint.engine.dynamodb.authorization;

import io.stillpoint.engine.dynamodb.Access;
import io.stillpoint.engine.policy.AccessRequest;
import io.stillpoint.engine.policy.Decision;

/** A question for the evaluator, with its answer. */
public record Verdict(Access access, AccessRequest request, Decision decision) {}
