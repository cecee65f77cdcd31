package io.stillpoint.protocol.model;

import io.stillpoint.protocol.expression.Expression;
import org.jspecify.annotations.Nullable;

/**
 * The validated members that PutItem, UpdateItem and DeleteItem share.
 *
 * @param conditionExpression null if absent
 * @param returnValues NONE or ALL_OLD, except in UpdateItem
 */
public record WriteOptions(
    TableRef table,
    @Nullable Expression conditionExpression,
    ExpressionAttributes attributes,
    ReturnValues returnValues,
    ReturnConsumedCapacity returnConsumedCapacity,
    ReturnItemCollectionMetrics returnItemCollectionMetrics,
    ReturnValuesOnConditionCheckFailure onConditionCheckFailure) {
  static WriteOptions from(Input input) {
    return new WriteOptions(
        input.table("TableName"),
        LegacyConditions.condition(input),
        ExpressionAttributes.from(input),
        returnValues(input),
        Parameters.consumedCapacity(input),
        Parameters.collectionMetrics(input),
        Parameters.onConditionCheckFailure(input));
  }

  /** Rejects the ReturnValues that only UpdateItem accepts. */
  static void checkReturnsAtMostOldItem(Input input) {
    ReturnValues returnValues = returnValues(input);
    if (returnValues != ReturnValues.NONE && returnValues != ReturnValues.ALL_OLD) {
      throw Input.invalid("ReturnValues can only be ALL_OLD or NONE");
    }
  }

  private static ReturnValues returnValues(Input input) {
    return input.enumValue("ReturnValues", ReturnValues.class, ReturnValues.NONE);
  }
}
