package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Constraint.maxLength;
import static io.stillpoint.protocol.validation.Constraint.minLength;
import static io.stillpoint.protocol.validation.Constraint.present;
import static io.stillpoint.protocol.validation.Shape.member;
import static io.stillpoint.protocol.validation.Shape.string;

import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Shape;
import java.util.List;

/**
 * One unparsed PartiQL statement of a request, with its options.
 *
 * @param parameters the type-checked value of each {@code ?}, in DynamoDB JSON
 * @param returnsItemOnFailure whether the error for a failed condition includes the stored item
 */
public record StatementRequest(
    String text, List<Json.Obj> parameters, boolean consistentRead, boolean returnsItemOnFailure) {
  static final Shape.Member STATEMENT =
      string("Statement", present(), minLength(1), maxLength(8192));
  static final Shape.Member PARAMETERS =
      member("Parameters", Shape.list(Shape.Attribute.VALUE), minLength(1));

  static StatementRequest from(Input input, boolean consistentRead) {
    if (!input.has("Statement")) {
      // The constraints do not cover a list element that is JSON null.
      throw ServiceException.invalidParameter("A statement may not be null");
    }
    return new StatementRequest(
        input.requiredText("Statement"),
        input.structList("Parameters").stream().map(Input::object).toList(),
        consistentRead,
        Parameters.onConditionCheckFailure(input) == ReturnValuesOnConditionCheckFailure.ALL_OLD);
  }
}
