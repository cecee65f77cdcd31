package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Constraint.maxLength;
import static io.stillpoint.protocol.validation.Constraint.minLength;
import static io.stillpoint.protocol.validation.Constraint.present;
import static io.stillpoint.protocol.validation.Shape.member;

import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;
import java.util.List;

/** A validated BatchExecuteStatement request with 1 to 25 statements. */
public record BatchExecuteStatement(
    List<StatementRequest> statements, ReturnConsumedCapacity returnConsumedCapacity) {
  private static final Shape.Struct SHAPE =
      Shape.struct(
          "BatchExecuteStatementInput",
          member(
              "Statements",
              Shape.list(
                  Shape.element(
                      "BatchStatementRequest",
                      StatementRequest.STATEMENT,
                      StatementRequest.PARAMETERS,
                      Shapes.CONSISTENT_READ,
                      Shapes.ON_CONDITION_FAILURE)),
              present(),
              minLength(1),
              maxLength(25)),
          Shapes.CONSUMED_CAPACITY);

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.protocol.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static BatchExecuteStatement from(Json.Obj request) {
    Input input = Input.validate(request, SHAPE);
    return new BatchExecuteStatement(
        input.structList("Statements").stream()
            .map(each -> StatementRequest.from(each, each.bool("ConsistentRead", false)))
            .toList(),
        Parameters.consumedCapacity(input));
  }
}
