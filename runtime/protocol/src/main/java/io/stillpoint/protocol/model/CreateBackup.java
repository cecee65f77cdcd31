package io.stillpoint.protocol.model;

import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;

/** A validated CreateBackup request. */
public record CreateBackup(TableRef table, String name) {
  private static final Shape.Struct SHAPE =
      Shape.struct("CreateBackupInput", Shapes.TABLE_NAME, Shapes.name("BackupName"));

  /** Validates and decodes a request body, or throws DynamoDB's error. */
  public static CreateBackup from(Json.Obj request) {
    Input input = Input.validate(request, SHAPE);
    return new CreateBackup(input.table("TableName"), input.requiredText("BackupName"));
  }
}
