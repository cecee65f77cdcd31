package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Constraint.maxLength;
import static io.stillpoint.protocol.validation.Constraint.minLength;
import static io.stillpoint.protocol.validation.Constraint.present;
import static io.stillpoint.protocol.validation.Shape.member;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.expression.Expression;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.NewerLayer;
import io.stillpoint.protocol.validation.Shape;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A validated BatchGetItem request with at most 100 keys.
 *
 * @param tables the keys of each distinct table, in request order
 */
public record BatchGetItem(List<Keys> tables, ReturnConsumedCapacity returnConsumedCapacity) {
  private static final int MAX_KEYS = 100;

  /**
   * The keys to read from one table.
   *
   * @param keys distinct keys, not yet checked against the key schema
   * @param projectionExpression null if absent
   * @param attributesToGet the legacy form in which the projection was sent, or null
   * @param attributes the name placeholders of the projection
   */
  public record Keys(
      TableRef table,
      List<Map<String, AttributeValue>> keys,
      boolean consistentRead,
      @Nullable Expression projectionExpression,
      @Nullable List<String> attributesToGet,
      ExpressionAttributes attributes) {
    public Keys {
      keys = List.copyOf(keys);
    }
  }

  public BatchGetItem {
    tables = List.copyOf(tables);
  }

  private static final Shape.Struct SHAPE =
      Shape.struct(
          "BatchGetItemInput",
          member(
              "RequestItems",
              Shape.map(
                  Shape.element(
                      "KeysAndAttributes",
                      member(
                          "Keys",
                          Shape.list(Shape.innerAttributes()),
                          present(),
                          minLength(1),
                          maxLength(MAX_KEYS)),
                      Shapes.ATTRIBUTES_TO_GET,
                      Shapes.CONSISTENT_READ,
                      Shapes.PROJECTION,
                      Shapes.NAMES),
                  Shape.PACKAGE + "KeysAndAttributes"),
              minLength(1),
              Shapes.TABLE_NAMES),
          Shapes.CONSUMED_CAPACITY);

  /**
   * Validates and decodes a request body.
   *
   * @param checkProjection rejects an invalid projection. Called only if there are too many keys,
   *     which DynamoDB reports after the projections
   * @throws io.stillpoint.protocol.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static BatchGetItem from(Json.Obj request, Consumer<Keys> checkProjection) {
    return NewerLayer.PLAIN.validate(request, () -> decode(request, checkProjection));
  }

  private static BatchGetItem decode(Json.Obj request, Consumer<Keys> checkProjection) {
    Input input = Parameters.validateBatch(request, SHAPE, "BatchGetItem");
    List<Keys> tables = new ArrayList<>();
    int count = 0;
    for (Map.Entry<String, Input> table : input.requiredStructMap("RequestItems").entrySet()) {
      tables.add(keys(TableRef.of(table.getKey()), table.getValue()));
      count += tables.getLast().keys().size();
      if (count > MAX_KEYS) {
        tables.forEach(checkProjection);
        throw Input.invalid("Too many items requested for the BatchGetItem call");
      }
    }
    if (tables.stream().anyMatch(table -> table.attributesToGet() != null)
        && tables.stream()
            .anyMatch(table -> table.projectionExpression() instanceof Expression.Text)) {
      throw Parameters.mixedStyles(List.of("AttributesToGet"), List.of("ProjectionExpression"));
    }
    Parameters.checkDistinct(tables.stream().map(Keys::table).toList());
    return new BatchGetItem(tables, Parameters.consumedCapacity(input));
  }

  private static Keys keys(TableRef table, Input input) {
    Parameters.checkExpressions(input, List.of("ProjectionExpression"), List.of("AttributesToGet"));
    ExpressionAttributes attributes = ExpressionAttributes.from(input);
    List<Map<String, AttributeValue>> keys = new ArrayList<>();
    Set<Map<String, AttributeValue>> seen = new HashSet<>();
    for (Input each : input.structList("Keys")) {
      Map<String, AttributeValue> key = AttributeValues.decodeAll(each.object());
      if (!seen.add(key)) {
        throw Input.invalid("Provided list of item keys contains duplicates");
      }
      keys.add(key);
    }
    return new Keys(
        table,
        keys,
        input.bool("ConsistentRead", false),
        Parameters.projection(input),
        input.textList("AttributesToGet"),
        attributes);
  }
}
