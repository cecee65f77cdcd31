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
 * A validated Query request.
 *
 * @param indexName null to query the table
 * @param filterExpression null if absent
 * @param projectionExpression null if absent
 * @param select null if absent; the default depends on the index and the projection
 * @param limit {@link Integer#MAX_VALUE} if absent
 * @param exclusiveStartKey null for the first page; not yet checked against the key schema
 */
public record Query(
    TableRef table,
    @Nullable String indexName,
    Expression keyConditionExpression,
    @Nullable Expression filterExpression,
    @Nullable Expression projectionExpression,
    ExpressionAttributes attributes,
    @Nullable Select select,
    int limit,
    boolean consistentRead,
    boolean scanIndexForward,
    @Nullable Map<String, AttributeValue> exclusiveStartKey,
    ReturnConsumedCapacity returnConsumedCapacity) {

  private static final Shape.Struct SHAPE =
      Shape.struct(
          "QueryInput",
          Shapes.SELECT,
          Shapes.INDEX_NAME,
          Shapes.CONSUMED_CAPACITY,
          LegacyConditions.conditions("QueryFilter"),
          Shapes.TABLE_NAME,
          Shapes.CONDITIONAL_OPERATOR,
          Shapes.ATTRIBUTES_TO_GET,
          Shapes.LIMIT,
          LegacyConditions.conditions("KeyConditions"),
          Shapes.START_KEY,
          Shapes.CONSISTENT_READ,
          Shape.member("ScanIndexForward", Shape.Scalar.BOOLEAN),
          string("KeyConditionExpression"),
          Shapes.FILTER,
          Shapes.PROJECTION,
          Shapes.VALUES,
          Shapes.NAMES);

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.protocol.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static Query from(Json.Obj request) {
    return NewerLayer.PLAIN.validate(request, () -> decode(request));
  }

  private static Query decode(Json.Obj request) {
    Input input = Input.validate(request, SHAPE);
    Parameters.checkExpressions(
        input,
        List.of("ProjectionExpression", "FilterExpression", "KeyConditionExpression"),
        List.of("AttributesToGet", "QueryFilter", "ConditionalOperator", "KeyConditions"));
    Expression filter = LegacyConditions.filter(input, "QueryFilter");
    Expression projection = Parameters.projection(input);
    Map<String, AttributeValue> startKey = Parameters.startKey(input);
    if (!input.has("KeyConditionExpression") && !input.has("KeyConditions")) {
      throw Input.invalid(
          "Either the KeyConditions or KeyConditionExpression parameter must be specified in the"
              + " request.");
    }
    ExpressionAttributes attributes = ExpressionAttributes.from(input);
    return new Query(
        input.table("TableName"),
        input.text("IndexName"),
        LegacyConditions.keyCondition(input),
        filter,
        projection,
        attributes,
        Parameters.select(input),
        input.clampedInt("Limit", Integer.MAX_VALUE),
        input.bool("ConsistentRead", false),
        input.bool("ScanIndexForward", true),
        startKey,
        Parameters.consumedCapacity(input));
  }
}
