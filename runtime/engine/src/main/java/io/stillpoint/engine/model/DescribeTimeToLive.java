package io.stillpoint.engine.model;

import io.stillpoint.engine.json.Json;
import io.stillpoint.engine.validation.Shape;

/** A validated DescribeTimeToLive request. */
public record DescribeTimeToLive(TableRef table) {
  private static final Shape.Struct SHAPE =
      Shape.struct("DescribeTimeToLiveInput", TableShapes.TABLE_NAME);

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.engine.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static DescribeTimeToLive from(Json.Obj request) {
    return new DescribeTimeToLive(TableParameters.validate(request, SHAPE).table("TableName"));
  }
}
