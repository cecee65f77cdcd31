package io.stillpoint.engine.model;

import static io.stillpoint.engine.validation.Constraint.atLeast;
import static io.stillpoint.engine.validation.Constraint.atMost;
import static io.stillpoint.engine.validation.Constraint.matching;
import static io.stillpoint.engine.validation.Constraint.maxLength;
import static io.stillpoint.engine.validation.Constraint.minLength;
import static io.stillpoint.engine.validation.Shape.member;

import io.stillpoint.engine.json.Json;
import io.stillpoint.engine.validation.Constraint;
import io.stillpoint.engine.validation.Shape;

/**
 * A validated ListTables request.
 *
 * @param exclusiveStartTableName null for the first page
 * @param limit 1 to 100; 100 by default
 */
public record ListTables(String exclusiveStartTableName, int limit) {
  private static final int MAX_LIMIT = 100;

  private static final Shape.Struct SHAPE =
      Shape.struct(
          "ListTablesInput",
          member("Limit", Shape.Scalar.INTEGER, atLeast(1), atMost(MAX_LIMIT)),
          member(
              "ExclusiveStartTableName",
              Shape.Scalar.STRING,
              matching(Constraint.NAME_PATTERN),
              minLength(3),
              maxLength(255)));

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.engine.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static ListTables from(Json.Obj request) {
    Input input = Input.validate(request, SHAPE);
    return new ListTables(
        input.text("ExclusiveStartTableName"), input.clampedInt("Limit", MAX_LIMIT));
  }
}
