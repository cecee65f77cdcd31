package io.stillpoint.protocol.model;

import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;

/** A validated DescribeTimeToLive request. */
public record DescribeTimeToLive(TableRef table) {
  private static final Shape.Struct SHAPE =
      Shape.struct("DescribeTimeToLiveInput", TableShapes.TABLE_NAME);

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.protocol.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static DescribeTimeToLive from(Json.Obj request) {
    return new DescribeTimeToLive(TableParameters.validate(request, SHAPE).table("TableName"));
  }
}
