package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Constraint.maxLength;
import static io.stillpoint.protocol.validation.Constraint.minLength;
import static io.stillpoint.protocol.validation.Constraint.present;
import static io.stillpoint.protocol.validation.Shape.member;
import static io.stillpoint.protocol.validation.Shape.string;

import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A validated ExecuteTransaction request with 1 to 100 statements.
 *
 * @param clientRequestToken the idempotency token, or null if absent
 */
public record ExecuteTransaction(
    List<StatementRequest> statements,
    @Nullable String clientRequestToken,
    ReturnConsumedCapacity returnConsumedCapacity) {
  private static final Shape.Struct SHAPE =
      Shape.struct(
          "ExecuteTransactionInput",
          member(
              "TransactStatements",
              Shape.list(
                  Shape.element(
                      "ParameterizedStatement",
                      StatementRequest.STATEMENT,
                      StatementRequest.PARAMETERS,
                      Shapes.ON_CONDITION_FAILURE)),
              present(),
              minLength(1),
              maxLength(TransactWriteItems.MAX_ACTIONS)),
          string("ClientRequestToken", minLength(1), maxLength(36)),
          Shapes.CONSUMED_CAPACITY);

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.protocol.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static ExecuteTransaction from(Json.Obj request) {
    Input input = Input.validate(request, SHAPE);
    return new ExecuteTransaction(
        input.structList("TransactStatements").stream()
            .map(each -> StatementRequest.from(each, true))
            .toList(),
        input.text("ClientRequestToken"),
        Parameters.consumedCapacity(input));
  }
}
