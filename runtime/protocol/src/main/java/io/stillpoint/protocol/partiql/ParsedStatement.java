package io.stillpoint.protocol.partiql;

import static java.util.Objects.requireNonNull;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.model.AttributeValues;
import io.stillpoint.protocol.model.StatementRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A statement and the values of its placeholders, before a request supplies the parameters.
 *
 * @param ordered the placeholders that the WHERE clause compares by order
 */
record ParsedStatement(
    Statement syntax,
    Map<String, ValueTemplate> templates,
    List<String> ordered,
    int parameterCount) {
  BoundStatement bind(StatementRequest request) {
    if (request.parameters().size() != parameterCount) {
      throw ServiceException.validation(
          "Number of parameters in request and statement don't match.");
    }
    Map<String, AttributeValue> values = new HashMap<>();
    templates.forEach(
        (name, template) -> values.put(name, decode(template.expand(request.parameters()))));
    BoundStatement statement = new BoundStatement(syntax, values, request);
    for (String placeholder : ordered) {
      if (!hasOrder(requireNonNull(values.get(placeholder)))) {
        // Throws. DynamoDB reports the operand before it looks up the table.
        statement.binder().condition(requireNonNull(syntax.where()));
      }
    }
    return statement;
  }

  private static boolean hasOrder(AttributeValue value) {
    return value instanceof AttributeValue.S
        || value instanceof AttributeValue.N
        || value instanceof AttributeValue.B;
  }

  private AttributeValue decode(Json.Obj value) {
    if (!(syntax instanceof Statement.Insert)) {
      return AttributeValues.decode(value);
    }
    if (value.members().size() == 1 && value.get("M") instanceof Json.Obj item) {
      return new AttributeValue.M(AttributeValues.decodeAll(item));
    }
    throw ServiceException.validation(
        "The value of an INSERT statement must be one tuple, such as {'id': 1}");
  }
}
