package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Shape.member;

import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;
import io.stillpoint.protocol.validation.TableNames;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A validated RestoreTableToPointInTime request.
 *
 * @param time null for the latest restorable time
 */
public record RestoreTableToPointInTime(
    TableRef source, @Nullable Instant time, RestoreTarget target) {
  private static final Shape.Struct SHAPE =
      Shape.struct(
          "RestoreTableToPointInTimeInput",
          BackupShapes.text("SourceTableArn"),
          Shapes.optionalName("SourceTableName"),
          member("UseLatestRestorableTime", Shape.Scalar.BOOLEAN));

  /** Validates and decodes a request body, or throws DynamoDB's error. */
  public static RestoreTableToPointInTime from(Json.Obj request) {
    Input input = Input.validate(request, SHAPE);
    Instant time = BackupShapes.time(input, "RestoreDateTime");
    RestoreTarget target = RestoreTarget.from(request, "RestoreTableToPointInTime");
    boolean byArn = input.has("SourceTableArn");
    if (byArn == input.has("SourceTableName")) {
      throw ServiceException.validation(
          "Invalid Request: Must provide exactly one of: sourceTableArn, sourceTableName");
    }
    if (byArn && !TableNames.isArn(input.requiredText("SourceTableArn"))) {
      throw ServiceException.validation("sourceTableArn is not a valid ARN");
    }
    boolean latest = input.bool("UseLatestRestorableTime", false);
    if (latest && time != null) {
      throw ServiceException.validation(
          "Invalid Request: Both RestoreDateTime and UseLatestRestorableTime cannot be set for"
              + " point-in-time restore request. Please specify either RestoreDateTime time or"
              + " UseLatestRestorableTime");
    }
    if (!latest && time == null) {
      throw ServiceException.validation(
          "Invalid Request: Either one of RestoreDateTime or UseLatestRestorableTime must be specified, but not both");
    }
    return new RestoreTableToPointInTime(
        input.table(byArn ? "SourceTableArn" : "SourceTableName"), time, target);
  }
}
