package io.stillpoint.engine.model;

import io.stillpoint.engine.json.Json;
import io.stillpoint.engine.validation.Shape;

/** A validated DescribeContinuousBackups request. */
public record DescribeContinuousBackups(TableRef table) {
  private static final Shape.Struct SHAPE =
      Shape.struct("DescribeContinuousBackupsInput", TableShapes.TABLE_NAME);

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.engine.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static DescribeContinuousBackups from(Json.Obj request) {
    return new DescribeContinuousBackups(
        TableParameters.validate(request, SHAPE).table("TableName"));
  }
}
