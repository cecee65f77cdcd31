package io.stillpoint.protocol.model;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.NewerLayer;
import io.stillpoint.protocol.validation.Shape;
import java.util.List;
import java.util.Map;

/**
 * A validated DeleteItem request.
 *
 * @param key not yet checked against the key schema
 */
public record DeleteItem(Map<String, AttributeValue> key, WriteOptions options) {

  private static final Shape.Struct SHAPE =
      Shape.struct(
          "DeleteItemInput",
          Shapes.RETURN_VALUES,
          Shapes.CONDITIONAL_OPERATOR,
          LegacyConditions.EXPECTED,
          Shapes.ON_CONDITION_FAILURE,
          Shapes.CONSUMED_CAPACITY,
          Shapes.COLLECTION_METRICS,
          Shapes.KEY,
          Shapes.TABLE_NAME,
          Shapes.CONDITION,
          Shapes.VALUES,
          Shapes.NAMES);

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.protocol.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static DeleteItem from(Json.Obj request) {
    return NewerLayer.PUT_OR_DELETE.validate(request, () -> decode(request));
  }

  private static DeleteItem decode(Json.Obj request) {
    Input input = Input.validate(request, SHAPE);
    Parameters.checkExpressions(
        input, List.of("ConditionExpression"), List.of("Expected", "ConditionalOperator"));
    Map<String, AttributeValue> key = input.requiredAttributes("Key");
    WriteOptions.checkReturnsAtMostOldItem(input);
    return new DeleteItem(key, WriteOptions.from(input));
  }
}
