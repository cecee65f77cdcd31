package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Constraint.atLeast;
import static io.stillpoint.protocol.validation.Constraint.atMost;
import static io.stillpoint.protocol.validation.Constraint.maxLength;
import static io.stillpoint.protocol.validation.Constraint.minLength;
import static io.stillpoint.protocol.validation.Constraint.present;
import static io.stillpoint.protocol.validation.Shape.member;
import static io.stillpoint.protocol.validation.Shape.string;

import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;

/** A validated GetRecords request. */
public record GetRecords(ShardIterator iterator, int limit) {
  private static final int MAX_LIMIT = 1_000;
  private static final Shape.Struct SHAPE =
      Shape.struct(
          "GetRecordsInput",
          string("ShardIterator", present(), minLength(1), maxLength(2048)),
          member("Limit", Shape.Scalar.INTEGER, atLeast(1), atMost(MAX_LIMIT)));

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.protocol.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static GetRecords from(Json.Obj request) {
    Input input = Input.validate(request, SHAPE);
    return new GetRecords(
        ShardIterator.parse(input.requiredText("ShardIterator")),
        input.clampedInt("Limit", MAX_LIMIT));
  }
}
