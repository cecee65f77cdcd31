package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Constraint.maxLength;
import static io.stillpoint.protocol.validation.Constraint.minLength;
import static io.stillpoint.protocol.validation.Shape.member;
import static io.stillpoint.protocol.validation.Shape.string;

import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Constraint;
import io.stillpoint.protocol.validation.Shape;
import org.jspecify.annotations.Nullable;

/**
 * A validated ExecuteStatement request.
 *
 * @param limit {@link Integer#MAX_VALUE} if absent
 * @param nextToken null for the first page
 */
public record ExecuteStatement(
    StatementRequest statement,
    int limit,
    @Nullable String nextToken,
    ReturnConsumedCapacity returnConsumedCapacity) {
  private static final Shape.Struct SHAPE =
      Shape.struct(
          "ExecuteStatementInput",
          StatementRequest.STATEMENT,
          StatementRequest.PARAMETERS,
          Shapes.CONSISTENT_READ,
          string("NextToken", minLength(1), maxLength(32_768)),
          Shapes.CONSUMED_CAPACITY,
          member("Limit", Shape.Scalar.INTEGER, Constraint.atLeast(1)),
          Shapes.ON_CONDITION_FAILURE);

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.protocol.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static ExecuteStatement from(Json.Obj request) {
    Input input = Input.validate(request, SHAPE);
    return new ExecuteStatement(
        StatementRequest.from(input, input.bool("ConsistentRead", false)),
        input.clampedInt("Limit", Integer.MAX_VALUE),
        input.text("NextToken"),
        Parameters.consumedCapacity(input));
  }
}
