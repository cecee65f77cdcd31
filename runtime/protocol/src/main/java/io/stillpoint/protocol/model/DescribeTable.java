package io.stillpoint.protocol.model;

import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;

/** A validated DescribeTable request. */
public record DescribeTable(TableRef table) {
  private static final Shape.Struct SHAPE =
      Shape.struct("DescribeTableInput", TableShapes.TABLE_NAME);

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.protocol.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static DescribeTable from(Json.Obj request) {
    return new DescribeTable(TableParameters.validate(request, SHAPE).table("TableName"));
  }
}
