package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Constraint.oneOf;
import static io.stillpoint.protocol.validation.Shape.string;

import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;
import java.time.Instant;
import java.util.Objects;

/**
 * A validated ListBackups request.
 *
 * @param earliest inclusive
 * @param latest exclusive
 * @param type the requested BackupType
 */
public record ListBackups(ResourceQuery query, Instant earliest, Instant latest, String type) {
  private static final Shape.Struct SHAPE =
      Shape.struct(
          "ListBackupsInput", string("BackupType", oneOf("USER", "SYSTEM", "AWS_BACKUP", "ALL")));

  public ListBackups {
    if (earliest.isAfter(latest)) {
      throw ServiceException.invalidParameter(
          "Time range lower bound must be less than or equal to upper bound");
    }
  }

  /** Validates and decodes a request body, or throws DynamoDB's error. */
  public static ListBackups from(Json.Obj request) {
    Input input = Input.validate(request, SHAPE);
    return new ListBackups(
        ResourceQuery.from(request, "TableName", "Limit", 100, "ExclusiveStartBackupArn"),
        Objects.requireNonNullElse(BackupShapes.time(input, "TimeRangeLowerBound"), Instant.MIN),
        Objects.requireNonNullElse(BackupShapes.time(input, "TimeRangeUpperBound"), Instant.MAX),
        Objects.requireNonNullElse(input.text("BackupType"), "USER"));
  }

  /** Returns whether the request asks for the backups of a type. */
  public boolean includes(String backupType) {
    return type.equals("ALL") || type.equals(backupType);
  }
}
