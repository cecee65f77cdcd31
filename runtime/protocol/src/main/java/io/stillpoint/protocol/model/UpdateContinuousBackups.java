package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Constraint.atLeast;
import static io.stillpoint.protocol.validation.Constraint.atMost;
import static io.stillpoint.protocol.validation.Constraint.present;
import static io.stillpoint.protocol.validation.Shape.member;

import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;

/**
 * A validated UpdateContinuousBackups request.
 *
 * @param days the recovery period: 1 to 35, and 35 by default
 */
public record UpdateContinuousBackups(TableRef table, boolean enabled, int days, Json.Obj body)
    implements TableChange {
  private static final int MAX_DAYS = 35;
  private static final String SPECIFICATION = "PointInTimeRecoverySpecification";
  public static final Shape.Struct SHAPE =
      Shape.struct(
          "UpdateContinuousBackupsInput",
          Shapes.TABLE_NAME,
          member(
              SPECIFICATION,
              Shape.struct(
                  SPECIFICATION,
                  member("PointInTimeRecoveryEnabled", Shape.Scalar.BOOLEAN, present()),
                  member(
                      "RecoveryPeriodInDays", Shape.Scalar.INTEGER, atLeast(1), atMost(MAX_DAYS))),
              present()));

  /** Validates and decodes a request body, or throws DynamoDB's error. */
  public static UpdateContinuousBackups from(Json.Obj request) {
    Input input = Input.validate(request, SHAPE);
    Input specification = input.requiredStruct(SPECIFICATION);
    boolean enabled = specification.bool("PointInTimeRecoveryEnabled", false);
    if (!enabled && specification.has("RecoveryPeriodInDays")) {
      throw Input.invalid(
          "Invalid Request: Cannot specify RecoveryPeriodInDays when disabling point-in-time recovery.");
    }
    return new UpdateContinuousBackups(
        input.table("TableName"),
        enabled,
        specification.clampedInt("RecoveryPeriodInDays", MAX_DAYS),
        request);
  }

  @Override
  public String operation() {
    return "UpdateContinuousBackups";
  }
}
