package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Shape.string;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.expression.Expression;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.NewerLayer;
import io.stillpoint.protocol.validation.Shape;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A validated UpdateItem request.
 *
 * @param key not yet checked against the key schema
 * @param updateExpression null if absent, in which case the request only creates a missing item
 */
public record UpdateItem(
    Map<String, AttributeValue> key, @Nullable Expression updateExpression, WriteOptions options) {

  private static final Shape.Struct SHAPE =
      Shape.struct(
          "UpdateItemInput",
          Shapes.CONSUMED_CAPACITY,
          Shapes.TABLE_NAME,
          Shapes.RETURN_VALUES,
          Shapes.CONDITIONAL_OPERATOR,
          LegacyConditions.EXPECTED,
          LegacyUpdates.ATTRIBUTE_UPDATES,
          Shapes.ON_CONDITION_FAILURE,
          Shapes.COLLECTION_METRICS,
          Shapes.KEY,
          Shapes.CONDITION,
          string("UpdateExpression"),
          Shapes.VALUES,
          Shapes.NAMES);

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.protocol.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static UpdateItem from(Json.Obj request) {
    return NewerLayer.UPDATE.validate(request, () -> decode(request));
  }

  private static UpdateItem decode(Json.Obj request) {
    Input input = Input.validate(request, SHAPE);
    Parameters.checkExpressions(
        input,
        List.of("UpdateExpression", "ConditionExpression"),
        List.of("AttributeUpdates", "Expected", "ConditionalOperator"));
    Map<String, AttributeValue> key = input.requiredAttributes("Key");
    return new UpdateItem(key, LegacyUpdates.update(input), WriteOptions.from(input));
  }
}
