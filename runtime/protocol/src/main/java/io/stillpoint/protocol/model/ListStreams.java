package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Constraint.atLeast;
import static io.stillpoint.protocol.validation.Constraint.atMost;
import static io.stillpoint.protocol.validation.Constraint.maxLength;
import static io.stillpoint.protocol.validation.Constraint.minLength;
import static io.stillpoint.protocol.validation.Shape.member;
import static io.stillpoint.protocol.validation.Shape.string;

import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;
import io.stillpoint.protocol.validation.TableNames;
import org.jspecify.annotations.Nullable;

/**
 * A validated ListStreams request.
 *
 * @param table null for all tables
 * @param exclusiveStart null for the first page
 */
public record ListStreams(@Nullable TableRef table, @Nullable StreamRef exclusiveStart, int limit) {
  private static final int MAX_LIMIT = 100;
  private static final Shape.Struct SHAPE =
      Shape.struct(
          "ListStreamsInput",
          string("TableName"),
          member("Limit", Shape.Scalar.INTEGER, atLeast(1), atMost(MAX_LIMIT)),
          string("ExclusiveStartStreamArn", minLength(37), maxLength(1024)));

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.protocol.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static ListStreams from(Json.Obj request) {
    Input input = Input.validate(request, SHAPE);
    if (input.has("TableName") && !TableNames.isName(input.requiredText("TableName"))) {
      // DynamoDB says this whatever is wrong with the name, even of an ARN.
      throw Input.invalid(
          "TableName must be at least 3 characters long and at most 255 characters long");
    }
    String start = input.text("ExclusiveStartStreamArn");
    return new ListStreams(
        input.has("TableName") ? input.table("TableName") : null,
        start == null ? null : StreamRef.of(start),
        input.clampedInt("Limit", MAX_LIMIT));
  }
}
