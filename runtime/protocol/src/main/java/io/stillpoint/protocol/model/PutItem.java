package io.stillpoint.protocol.model;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.NewerLayer;
import io.stillpoint.protocol.validation.Shape;
import java.util.List;
import java.util.Map;

/**
 * A validated PutItem request.
 *
 * @param item at most 400 KB; not yet checked against the key schema
 */
public record PutItem(Map<String, AttributeValue> item, WriteOptions options) {

  private static final Shape.Struct SHAPE =
      Shape.struct(
          "PutItemInput",
          Shapes.RETURN_VALUES,
          Shapes.CONDITIONAL_OPERATOR,
          LegacyConditions.EXPECTED,
          Shapes.ITEM,
          Shapes.ON_CONDITION_FAILURE,
          Shapes.CONSUMED_CAPACITY,
          Shapes.COLLECTION_METRICS,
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
  public static PutItem from(Json.Obj request) {
    PutItem put = NewerLayer.PUT_OR_DELETE.validate(request, () -> decode(request));
    // DynamoDB measures the item after its validation, so this error has no prefix.
    Parameters.checkSize(put.item());
    return put;
  }

  private static PutItem decode(Json.Obj request) {
    Input input = Input.validate(request, SHAPE);
    Parameters.checkExpressions(
        input, List.of("ConditionExpression"), List.of("Expected", "ConditionalOperator"));
    Map<String, AttributeValue> item = input.requiredAttributes("Item");
    WriteOptions.checkReturnsAtMostOldItem(input);

    return new PutItem(item, WriteOptions.from(input));
  }
}
