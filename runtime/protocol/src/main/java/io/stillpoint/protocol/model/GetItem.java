package io.stillpoint.protocol.model;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.expression.Expression;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.NewerLayer;
import io.stillpoint.protocol.validation.Shape;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A validated GetItem request.
 *
 * @param key not yet checked against the key schema
 * @param projectionExpression null if absent
 * @param attributes the name placeholders of the projection
 */
public record GetItem(
    TableRef table,
    Map<String, AttributeValue> key,
    boolean consistentRead,
    @Nullable Expression projectionExpression,
    ExpressionAttributes attributes,
    ReturnConsumedCapacity returnConsumedCapacity) {

  private static final Shape.Struct SHAPE =
      Shape.struct(
          "GetItemInput",
          Shapes.CONSUMED_CAPACITY,
          Shapes.ATTRIBUTES_TO_GET,
          Shapes.TABLE_NAME,
          Shapes.KEY,
          Shapes.CONSISTENT_READ,
          Shapes.PROJECTION,
          Shapes.NAMES);

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.protocol.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static GetItem from(Json.Obj request) {
    return NewerLayer.PLAIN.validate(request, () -> decode(request));
  }

  private static GetItem decode(Json.Obj request) {
    Input input = Input.validate(request, SHAPE);
    Parameters.checkExpressions(input, List.of("ProjectionExpression"), List.of("AttributesToGet"));
    Map<String, AttributeValue> key = input.requiredAttributes("Key");
    return new GetItem(
        input.table("TableName"),
        key,
        input.bool("ConsistentRead", false),
        Parameters.projection(input),
        ExpressionAttributes.from(input),
        Parameters.consumedCapacity(input));
  }
}
