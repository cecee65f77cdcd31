package io.stillpoint.protocol.model;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.expression.Expression;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A validated PutItem request.
 *
 * @param item at most 400 KB; not yet checked against the key schema
 * @param conditionExpression null if absent
 * @param returnValues NONE or ALL_OLD
 */
public record PutItem(
    TableRef table,
    Map<String, AttributeValue> item,
    @Nullable Expression conditionExpression,
    ExpressionAttributes attributes,
    ReturnValues returnValues,
    ReturnConsumedCapacity returnConsumedCapacity,
    ReturnItemCollectionMetrics returnItemCollectionMetrics,
    ReturnValuesOnConditionCheckFailure onConditionCheckFailure) {

  private static final Shape.Struct SHAPE =
      Shape.struct(
          "PutItemInput",
          Shapes.CONSUMED_CAPACITY,
          Shapes.TABLE_NAME,
          Shapes.ITEM,
          Shapes.CONDITIONAL_OPERATOR,
          LegacyConditions.EXPECTED,
          Shapes.RETURN_VALUES,
          Shapes.COLLECTION_METRICS,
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
  public static PutItem from(Json.Obj request) {
    Input input = Input.validate(request, SHAPE);
    Parameters.checkExpressions(
        input, List.of("ConditionExpression"), List.of("Expected", "ConditionalOperator"));
    Map<String, AttributeValue> item = input.requiredAttributes("Item");
    ReturnValues returnValues =
        input.enumValue("ReturnValues", ReturnValues.class, ReturnValues.NONE);
    if (returnValues != ReturnValues.NONE && returnValues != ReturnValues.ALL_OLD) {
      throw Input.invalid("ReturnValues can only be ALL_OLD or NONE");
    }
    Parameters.checkSize(item);
    return new PutItem(
        input.table("TableName"),
        item,
        LegacyConditions.condition(input),
        ExpressionAttributes.from(input),
        returnValues,
        Parameters.consumedCapacity(input),
        Parameters.collectionMetrics(input),
        Parameters.onConditionCheckFailure(input));
  }
}
