package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Constraint.maxLength;
import static io.stillpoint.protocol.validation.Constraint.minLength;
import static io.stillpoint.protocol.validation.Constraint.present;
import static io.stillpoint.protocol.validation.Shape.string;

import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;

/** A validated UpdateTimeToLive request. */
public record UpdateTimeToLive(TableRef table, String attributeName, boolean enabled, Json.Obj body)
    implements TableChange {
  private static final String SPECIFICATION = "TimeToLiveSpecification";
  public static final Shape.Struct SHAPE =
      Shape.struct(
          "UpdateTimeToLiveInput",
          TableShapes.TABLE_NAME,
          Shape.member(
              SPECIFICATION,
              Shape.struct(
                  SPECIFICATION,
                  Shape.member("Enabled", Shape.Scalar.BOOLEAN, present()),
                  string("AttributeName", present(), minLength(1), maxLength(255))),
              present()));

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.protocol.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static UpdateTimeToLive from(Json.Obj request) {
    Input input = TableParameters.validate(request, SHAPE);
    Input specification = input.requiredStruct(SPECIFICATION);
    return new UpdateTimeToLive(
        input.table("TableName"),
        specification.requiredText("AttributeName"),
        specification.bool("Enabled", false),
        request);
  }

  @Override
  public String operation() {
    return "UpdateTimeToLive";
  }
}
