package io.stillpoint.protocol.model;

import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;

/**
 * A validated request that only names a table: DeleteTable, DescribeTable, DescribeTimeToLive or
 * DescribeContinuousBackups.
 */
public record TableRequest(TableRef table) {
  private static final Shape.Struct SHAPE = Shape.struct("TableInput", TableShapes.TABLE_NAME);

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.protocol.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static TableRequest from(Json.Obj request) {
    return new TableRequest(TableParameters.validate(request, SHAPE).table("TableName"));
  }
}
