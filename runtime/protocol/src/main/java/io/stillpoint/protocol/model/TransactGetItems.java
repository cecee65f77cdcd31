package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Constraint.maxLength;
import static io.stillpoint.protocol.validation.Constraint.minLength;
import static io.stillpoint.protocol.validation.Constraint.present;
import static io.stillpoint.protocol.validation.Shape.member;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.NewerLayer;
import io.stillpoint.protocol.validation.Shape;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A validated TransactGetItems request with 1 to 100 reads. The operation checks for duplicate
 * items later, because that needs the key schemas.
 */
public record TransactGetItems(List<Get> gets, ReturnConsumedCapacity returnConsumedCapacity) {
  /**
   * One read of the transaction.
   *
   * @param key not yet checked against the key schema
   * @param projectionExpression null if absent
   * @param attributes the name placeholders of the projection
   */
  public record Get(
      TableRef table,
      Map<String, AttributeValue> key,
      @Nullable String projectionExpression,
      ExpressionAttributes attributes) {}

  public TransactGetItems {
    gets = List.copyOf(gets);
  }

  private static final Shape.Struct SHAPE =
      Shape.struct(
          "TransactGetItemsInput",
          member(
              "TransactItems",
              Shape.list(
                  Shape.element(
                      "TransactGetItem",
                      member(
                          "Get",
                          Shape.struct(
                              "Get",
                              Shapes.KEY,
                              Shapes.TABLE_NAME,
                              Shapes.PROJECTION,
                              Shapes.NAMES),
                          present()))),
              present(),
              minLength(1),
              maxLength(TransactWriteItems.MAX_ACTIONS)),
          Shapes.CONSUMED_CAPACITY);

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.protocol.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static TransactGetItems from(Json.Obj request) {
    return NewerLayer.PLAIN.validate(request, () -> decode(request));
  }

  private static TransactGetItems decode(Json.Obj request) {
    Input input = Input.validate(request, SHAPE);
    List<Get> gets =
        input.structList("TransactItems").stream()
            .map(item -> get(item.requiredStruct("Get")))
            .toList();
    return new TransactGetItems(gets, Parameters.consumedCapacity(input));
  }

  private static Get get(Input input) {
    Parameters.checkExpressions(input, List.of("ProjectionExpression"), List.of());
    return new Get(
        input.table("TableName"),
        input.requiredAttributes("Key"),
        input.text("ProjectionExpression"),
        ExpressionAttributes.from(input));
  }
}
