package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Constraint.atLeast;
import static io.stillpoint.protocol.validation.Constraint.maxLength;
import static io.stillpoint.protocol.validation.Constraint.minLength;
import static io.stillpoint.protocol.validation.Constraint.present;
import static io.stillpoint.protocol.validation.Shape.member;
import static io.stillpoint.protocol.validation.Shape.string;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.format.entry.VectorEntry;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.VectorSchema;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.Expression;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.ConstraintCheck;
import io.stillpoint.protocol.validation.FaultException;
import io.stillpoint.protocol.validation.Shape;
import io.stillpoint.protocol.validation.TypeCheck;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A validated SearchVectors request.
 *
 * @param vector the result of {@link VectorEntry#encode}; not yet checked against the index
 * @param topK from 1 to 100
 * @param conditionExpression null if absent
 * @param projectionExpression null if absent
 */
public record SearchVectors(
    TableRef table,
    String indexName,
    Bytes vector,
    int topK,
    @Nullable Expression conditionExpression,
    @Nullable Expression projectionExpression,
    ExpressionAttributes attributes,
    ReturnConsumedCapacity returnConsumedCapacity) {
  private static final int MAX_TOP_K = 100;

  private static final Shape.Struct SHAPE =
      Shape.struct(
          "SearchVectorsInput",
          Shapes.TABLE_NAME,
          TableShapes.INDEX_NAME,
          member(
              "SearchVector",
              Shape.list(Shape.Attribute.VALUE),
              present(),
              minLength(1),
              maxLength(VectorSchema.MAX_DIMENSIONS)),
          member("TopK", Shape.Scalar.INTEGER, present(), atLeast(1)),
          string("SearchConditionExpression"),
          Shapes.PROJECTION,
          Shapes.VALUES,
          Shapes.NAMES,
          Shapes.CONSUMED_CAPACITY);

  /**
   * Validates and decodes a request body.
   *
   * @throws ServiceException with DynamoDB's error if the body is invalid
   */
  public static SearchVectors from(Json.Obj request) {
    TypeCheck.check(request, SHAPE);
    SearchVectorsMembers.check(request);
    ConstraintCheck.check(request, SHAPE);
    Input input = new Input(request);
    int topK = input.clampedInt("TopK", 0);
    if (topK > MAX_TOP_K) {
      throw Input.invalid(
          "Provided TopK value '"
              + topK
              + "' is out of valid range. The value must be between 1 and "
              + MAX_TOP_K
              + " inclusive");
    }
    Parameters.checkExpressions(
        input, List.of("ProjectionExpression", "SearchConditionExpression"), List.of());
    return new SearchVectors(
        input.table("TableName"),
        input.requiredText("IndexName"),
        VectorEntry.encode(
            input.structList("SearchVector").stream().map(SearchVectors::element).toList()),
        topK,
        Expression.of(input.text("SearchConditionExpression")),
        Expression.of(input.text("ProjectionExpression")),
        ExpressionAttributes.from(input),
        Parameters.consumedCapacity(input));
  }

  private static AttributeValue element(Input element) {
    try {
      AttributeValue value = AttributeValues.decode(element.object());
      if (VectorEntry.isElement(value)) {
        return value;
      }
    } catch (FaultException e) {
      // DynamoDB has one message for every invalid element.
    }
    throw Input.invalid(
        "Search vector contains invalid values. All values in the search vector must be a 32-bit"
            + " floating-point number attribute");
  }
}
