package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Constraint.maxLength;
import static io.stillpoint.protocol.validation.Constraint.minLength;
import static io.stillpoint.protocol.validation.Constraint.present;
import static io.stillpoint.protocol.validation.Shape.member;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A validated TransactWriteItems request with 1 to 100 actions. The operation checks for duplicate
 * items later, because that needs the key schemas.
 *
 * @param clientRequestToken the idempotency token, or null if absent
 */
public record TransactWriteItems(
    List<Action> actions,
    @Nullable String clientRequestToken,
    ReturnConsumedCapacity returnConsumedCapacity,
    ReturnItemCollectionMetrics returnItemCollectionMetrics) {
  /** Maximum number of actions in a transaction. */
  static final int MAX_ACTIONS = 100;

  /** One action. Keys are checked against the key schema once the table is known. */
  public sealed interface Action {
    TableRef table();

    /** Returns the condition, or null if the action is unconditional. */
    @Nullable String conditionExpression();

    ExpressionAttributes attributes();

    /** Returns whether the cancellation reason for a failed condition includes the current item. */
    ReturnValuesOnConditionCheckFailure onConditionCheckFailure();
  }

  /** Checks a condition and writes nothing. */
  public record ConditionCheck(
      TableRef table,
      Map<String, AttributeValue> key,
      @Nullable String conditionExpression,
      ExpressionAttributes attributes,
      ReturnValuesOnConditionCheckFailure onConditionCheckFailure)
      implements Action {}

  /** Puts an item of at most 400 KB. */
  public record Put(
      TableRef table,
      Map<String, AttributeValue> item,
      @Nullable String conditionExpression,
      ExpressionAttributes attributes,
      ReturnValuesOnConditionCheckFailure onConditionCheckFailure)
      implements Action {}

  /** Deletes an item. */
  public record Delete(
      TableRef table,
      Map<String, AttributeValue> key,
      @Nullable String conditionExpression,
      ExpressionAttributes attributes,
      ReturnValuesOnConditionCheckFailure onConditionCheckFailure)
      implements Action {}

  /** Updates an item. */
  public record Update(
      TableRef table,
      Map<String, AttributeValue> key,
      String updateExpression,
      @Nullable String conditionExpression,
      ExpressionAttributes attributes,
      ReturnValuesOnConditionCheckFailure onConditionCheckFailure)
      implements Action {}

  public TransactWriteItems {
    actions = List.copyOf(actions);
  }

  private static final Shape.Struct SHAPE =
      Shape.struct(
          "TransactWriteItemsInput",
          member("ClientRequestToken", Shape.Scalar.STRING, minLength(1), maxLength(36)),
          Shapes.CONSUMED_CAPACITY,
          Shapes.COLLECTION_METRICS,
          member(
              "TransactItems",
              Shape.list(
                  Shape.element(
                      "TransactWriteItem",
                      action(
                          "ConditionCheck",
                          Shapes.KEY,
                          member("ConditionExpression", Shape.Scalar.STRING, present())),
                      action("Put", Shapes.ITEM, Shapes.CONDITION),
                      action("Delete", Shapes.KEY, Shapes.CONDITION),
                      action(
                          "Update",
                          Shapes.KEY,
                          member("UpdateExpression", Shape.Scalar.STRING, present()),
                          Shapes.CONDITION))),
              present(),
              minLength(1),
              maxLength(MAX_ACTIONS)));

  private static Shape.Member action(String name, Shape.Member... members) {
    Shape.Member[] all =
        Stream.concat(
                Stream.of(members),
                Stream.of(
                    Shapes.TABLE_NAME, Shapes.NAMES, Shapes.VALUES, Shapes.ON_CONDITION_FAILURE))
            .toArray(Shape.Member[]::new);
    return member(name, Shape.struct(name, all));
  }

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.protocol.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static TransactWriteItems from(Json.Obj request) {
    Input input = Input.validate(request, SHAPE);
    List<Action> actions =
        input.structList("TransactItems").stream().map(TransactWriteItems::action).toList();
    return new TransactWriteItems(
        actions,
        input.text("ClientRequestToken"),
        Parameters.consumedCapacity(input),
        Parameters.collectionMetrics(input));
  }

  private static Action action(Input item) {
    List<String> given = new ArrayList<>();
    for (String name : List.of("ConditionCheck", "Put", "Delete", "Update")) {
      if (item.has(name)) {
        given.add(name);
      }
    }
    if (given.size() != 1) {
      throw Input.invalid("TransactItems can only contain one of Check, Put, Update or Delete");
    }
    Input input = item.requiredStruct(given.get(0));
    Parameters.checkExpressions(
        input,
        given.get(0).equals("Update")
            ? List.of("UpdateExpression", "ConditionExpression")
            : List.of("ConditionExpression"),
        List.of());
    TableRef table = input.table("TableName");
    Map<String, AttributeValue> attributes =
        input.requiredAttributes(given.get(0).equals("Put") ? "Item" : "Key");
    String condition = input.text("ConditionExpression");
    ExpressionAttributes expression = ExpressionAttributes.from(input);
    ReturnValuesOnConditionCheckFailure onFailure = Parameters.onConditionCheckFailure(input);
    return switch (given.get(0)) {
      case "ConditionCheck" ->
          new ConditionCheck(table, attributes, condition, expression, onFailure);
      case "Put" -> {
        Parameters.checkSize(attributes);
        yield new Put(table, attributes, condition, expression, onFailure);
      }
      case "Delete" -> new Delete(table, attributes, condition, expression, onFailure);
      default ->
          new Update(
              table,
              attributes,
              input.requiredText("UpdateExpression"),
              condition,
              expression,
              onFailure);
    };
  }
}
