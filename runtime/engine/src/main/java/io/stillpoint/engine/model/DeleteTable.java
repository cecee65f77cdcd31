package io.stillpoint.engine.model;

import io.stillpoint.engine.json.Json;
import io.stillpoint.engine.validation.Shape;

/** A validated DeleteTable request. */
public record DeleteTable(TableRef table) {
  private static final Shape.Struct SHAPE =
      Shape.struct("DeleteTableInput", TableShapes.TABLE_NAME);

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.engine.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static DeleteTable from(Json.Obj request) {
    return new DeleteTable(TableParameters.validate(request, SHAPE).table("TableName"));
  }
}
