package io.stillpoint.protocol.model;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.json.Json;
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
          Shapes.CONSUMED_CAPACITY,
          Shapes.TABLE_NAME,
          Shapes.RETURN_VALUES,
          Shapes.COLLECTION_METRICS,
          Shapes.KEY,
          Shapes.CONDITIONAL_OPERATOR,
          LegacyConditions.EXPECTED,
          Shapes.CONDITION,
          Shapes.VALUES,
          Shapes.NAMES,
          Shapes.ON_CONDITION_FAILURE);

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.protocol.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static DeleteItem from(Json.Obj request) {
    Input input = Input.validate(request, SHAPE);
    Parameters.checkExpressions(
        input, List.of("ConditionExpression"), List.of("Expected", "ConditionalOperator"));
    Map<String, AttributeValue> key = input.requiredAttributes("Key");
    WriteOptions.checkReturnsAtMostOldItem(input);
    return new DeleteItem(key, WriteOptions.from(input));
  }
}
