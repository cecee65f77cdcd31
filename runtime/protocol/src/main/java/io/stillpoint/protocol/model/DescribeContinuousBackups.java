package io.stillpoint.protocol.model;

import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;

/** A validated DescribeContinuousBackups request. */
public record DescribeContinuousBackups(TableRef table) {
  private static final Shape.Struct SHAPE =
      Shape.struct("DescribeContinuousBackupsInput", TableShapes.TABLE_NAME);

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.protocol.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static DescribeContinuousBackups from(Json.Obj request) {
    return new DescribeContinuousBackups(
        TableParameters.validate(request, SHAPE).table("TableName"));
  }
}
