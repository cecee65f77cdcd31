package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Constraint.atLeast;
import static io.stillpoint.protocol.validation.Constraint.atMost;
import static io.stillpoint.protocol.validation.Shape.member;

import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;
import org.jspecify.annotations.Nullable;

/**
 * A validated ListTables request.
 *
 * @param exclusiveStartTableName null for the first page
 * @param limit 1 to 100; 100 by default
 */
public record ListTables(@Nullable String exclusiveStartTableName, int limit) {
  private static final int MAX_LIMIT = 100;

  private static final Shape.Struct SHAPE =
      Shape.struct(
          "ListTablesInput",
          member("Limit", Shape.Scalar.INTEGER, atLeast(1), atMost(MAX_LIMIT)),
          Shapes.optionalName("ExclusiveStartTableName"));

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.protocol.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static ListTables from(Json.Obj request) {
    Input input = Input.validate(request, SHAPE);
    return new ListTables(
        input.text("ExclusiveStartTableName"), input.clampedInt("Limit", MAX_LIMIT));
  }
}
