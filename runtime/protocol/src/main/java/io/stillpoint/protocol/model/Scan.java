package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Constraint.atLeast;
import static io.stillpoint.protocol.validation.Constraint.atMost;
import static io.stillpoint.protocol.validation.Shape.member;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.expression.Expression;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Fault;
import io.stillpoint.protocol.validation.FaultException;
import io.stillpoint.protocol.validation.NewerLayer;
import io.stillpoint.protocol.validation.Shape;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A validated Scan request.
 *
 * @param indexName null to scan the table
 * @param filterExpression null if absent
 * @param projectionExpression null if absent
 * @param select null if absent; the default depends on the index and the projection
 * @param limit {@link Integer#MAX_VALUE} if absent
 * @param exclusiveStartKey null for the first page; not yet checked against the key schema
 * @param segment less than {@code totalSegments}; 0 if absent
 * @param totalSegments 1 if absent
 */
public record Scan(
    TableRef table,
    @Nullable String indexName,
    @Nullable Expression filterExpression,
    @Nullable Expression projectionExpression,
    ExpressionAttributes attributes,
    @Nullable Select select,
    int limit,
    boolean consistentRead,
    @Nullable Map<String, AttributeValue> exclusiveStartKey,
    int segment,
    int totalSegments,
    ReturnConsumedCapacity returnConsumedCapacity) {

  /** Maximum value of TotalSegments (API Reference, Scan). */
  private static final int MAX_SEGMENTS = 1_000_000;

  private static final Shape.Struct SHAPE =
      Shape.struct(
          "ScanInput",
          Shapes.SELECT,
          Shapes.INDEX_NAME,
          member("TotalSegments", Shape.Scalar.INTEGER, atLeast(1), atMost(MAX_SEGMENTS)),
          Shapes.CONSUMED_CAPACITY,
          Shapes.TABLE_NAME,
          Shapes.CONDITIONAL_OPERATOR,
          LegacyConditions.conditions("ScanFilter"),
          member("Segment", Shape.Scalar.INTEGER, atLeast(0), atMost(MAX_SEGMENTS - 1)),
          Shapes.LIMIT,
          Shapes.ATTRIBUTES_TO_GET,
          Shapes.START_KEY,
          Shapes.CONSISTENT_READ,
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
  public static Scan from(Json.Obj request) {
    return NewerLayer.PLAIN.validate(request, () -> decode(request));
  }

  private static Scan decode(Json.Obj request) {
    Input input = Input.validate(request, SHAPE);
    Parameters.checkExpressions(
        input,
        List.of("ProjectionExpression", "FilterExpression"),
        List.of("AttributesToGet", "ScanFilter", "ConditionalOperator"));
    Expression projection = Parameters.projection(input);
    Expression filter = LegacyConditions.filter(input, "ScanFilter");
    Map<String, AttributeValue> startKey = Parameters.startKey(input);
    checkSegments(input);
    return new Scan(
        input.table("TableName"),
        input.text("IndexName"),
        filter,
        projection,
        ExpressionAttributes.from(input),
        Parameters.select(input),
        input.clampedInt("Limit", Integer.MAX_VALUE),
        input.bool("ConsistentRead", false),
        startKey,
        input.clampedInt("Segment", 0),
        input.clampedInt("TotalSegments", 1),
        Parameters.consumedCapacity(input));
  }

  private static void checkSegments(Input input) {
    Long segment = input.number("Segment");
    Long total = input.number("TotalSegments");
    if (segment != null && total == null) {
      throw Input.invalid(
          "The TotalSegments parameter is required but was not present in the request when Segment"
              + " parameter is present");
    }
    if (segment == null && total != null) {
      throw Input.invalid(
          "The Segment parameter is required but was not present in the request when parameter"
              + " TotalSegments is present");
    }
    if (segment != null && total != null && segment >= total) {
      throw new FaultException(new Fault.SegmentOutOfRange(segment, total));
    }
  }
}
