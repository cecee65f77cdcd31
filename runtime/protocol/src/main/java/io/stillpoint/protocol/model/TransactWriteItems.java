package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Constraint.maxLength;
import static io.stillpoint.protocol.validation.Constraint.minLength;
import static io.stillpoint.protocol.validation.Constraint.present;
import static io.stillpoint.protocol.validation.Shape.member;
import static io.stillpoint.protocol.validation.Shape.string;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Fault;
import io.stillpoint.protocol.validation.FaultException;
import io.stillpoint.protocol.validation.NewerLayer;
import io.stillpoint.protocol.validation.Shape;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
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

  /** What an action does. */
  public enum Kind {
    CONDITION_CHECK("ConditionCheck"),
    PUT("Put"),
    DELETE("Delete"),
    UPDATE("Update");

    private final String member;

    Kind(String member) {
      this.member = member;
    }

    /** Returns the name of the request's member for this kind. */
    public String member() {
      return member;
    }
  }

  /**
   * One action. Keys are checked against the key schema once the table is known.
   *
   * @param item for a put, an item of at most 400 KB; otherwise only its key
   * @param updateExpression null except for an update
   * @param conditionExpression null if the action is unconditional
   * @param onConditionCheckFailure whether the cancellation reason for a failed condition includes
   *     the current item
   */
  public record Action(
      Kind kind,
      TableRef table,
      Map<String, AttributeValue> item,
      @Nullable String updateExpression,
      @Nullable String conditionExpression,
      ExpressionAttributes attributes,
      ReturnValuesOnConditionCheckFailure onConditionCheckFailure) {
    private Action withKey(Map<String, AttributeValue> key) {
      return new Action(
          kind,
          table,
          key,
          updateExpression,
          conditionExpression,
          attributes,
          onConditionCheckFailure);
    }
  }

  public TransactWriteItems {
    actions = List.copyOf(actions);
  }

  private static final Shape.Struct SHAPE =
      Shape.struct(
          "TransactWriteItemsInput",
          string("ClientRequestToken", minLength(1), maxLength(36)),
          Shapes.CONSUMED_CAPACITY,
          Shapes.COLLECTION_METRICS,
          member(
              "TransactItems",
              Shape.list(
                  Shape.element(
                      "TransactWriteItem",
                      action(
                          "ConditionCheck", Shapes.KEY, string("ConditionExpression", present())),
                      action("Put", Shapes.ITEM, Shapes.CONDITION),
                      action("Delete", Shapes.KEY, Shapes.CONDITION),
                      action(
                          "Update",
                          Shapes.KEY,
                          string("UpdateExpression", present()),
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
   * @param checkExpressions rejects invalid expressions. Called only once an action has proved
   *     invalid, because DynamoDB reports the first fault in the order of the actions
   * @throws io.stillpoint.protocol.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static TransactWriteItems from(Json.Obj request, Consumer<Action> checkExpressions) {
    return NewerLayer.PLAIN.validate(request, () -> decode(request, checkExpressions));
  }

  private static TransactWriteItems decode(Json.Obj request, Consumer<Action> checkExpressions) {
    Input input = Input.validate(request, SHAPE);
    List<Action> actions = new ArrayList<>();
    try {
      for (Input item : input.structList("TransactItems")) {
        Kind kind = kind(item);
        Input members = item.requiredStruct(kind.member);
        Action action = action(kind, members);
        // An action's expressions are checked before its key, but after its item.
        actions.add(action);
        if (kind != Kind.PUT) {
          actions.set(actions.size() - 1, action.withKey(members.requiredAttributes("Key")));
        }
      }
    } catch (ServiceException e) {
      actions.forEach(checkExpressions);
      throw e;
    }
    return new TransactWriteItems(
        actions,
        input.text("ClientRequestToken"),
        Parameters.consumedCapacity(input),
        Parameters.collectionMetrics(input));
  }

  private static Kind kind(Input item) {
    List<Kind> given = Stream.of(Kind.values()).filter(kind -> item.has(kind.member)).toList();
    if (given.isEmpty()) {
      throw new FaultException(Fault.Simple.MISSING_ACTION);
    }
    if (given.size() > 1) {
      throw Input.invalid("TransactItems can only contain one of Check, Put, Update or Delete");
    }
    return given.getFirst();
  }

  /** Decodes an action, except for its key. */
  private static Action action(Kind kind, Input input) {
    Parameters.checkExpressions(
        input,
        kind == Kind.UPDATE
            ? List.of("UpdateExpression", "ConditionExpression")
            : List.of("ConditionExpression"),
        List.of());
    Action action =
        new Action(
            kind,
            input.table("TableName"),
            kind == Kind.PUT ? input.requiredAttributes("Item") : Map.of(),
            kind == Kind.UPDATE ? input.requiredText("UpdateExpression") : null,
            input.text("ConditionExpression"),
            ExpressionAttributes.from(input),
            Parameters.onConditionCheckFailure(input));
    if (kind == Kind.PUT) {
      Parameters.checkSize(action.item());
    }
    return action;
  }
}
