package io.stillpoint.protocol.model;

import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;

/** A validated DeleteTable request. */
public record DeleteTable(TableRef table) {
  private static final Shape.Struct SHAPE =
      Shape.struct("DeleteTableInput", TableShapes.TABLE_NAME);

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.protocol.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static DeleteTable from(Json.Obj request) {
    return new DeleteTable(TableParameters.validate(request, SHAPE).table("TableName"));
  }
}
