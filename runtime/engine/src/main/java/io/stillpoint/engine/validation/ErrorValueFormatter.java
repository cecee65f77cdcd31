package io.stillpoint.engine.validation;

import io.stillpoint.engine.json.Json;
import java.util.Map;

/**
 * Formats a request value for a validation error as DynamoDB does: strings verbatim, lists in
 * brackets, and structures as {@code KeySchemaElement(attributeName=pk, keyType=HASH)}. Long values
 * are truncated to bound the size of the response.
 */
final class ErrorValueFormatter {
  private static final int MAX_LENGTH = 4096;

  private final StringBuilder text = new StringBuilder();

  private ErrorValueFormatter() {}

  static String format(Json value, Shape shape) {
    ErrorValueFormatter formatter = new ErrorValueFormatter();
    formatter.append(value, shape);
    return formatter.text.length() <= MAX_LENGTH
        ? formatter.text.toString()
        : formatter.text.substring(0, MAX_LENGTH) + "…";
  }

  private void append(Json value, Shape shape) {
    if (text.length() > MAX_LENGTH) {
      return;
    }
    if (value instanceof Json.Str string) {
      text.append(string.value());
    } else if (value instanceof Json.Num number) {
      Long whole = WholeNumber.of(number);
      text.append(whole == null ? number.text() : whole.toString());
    } else if (value instanceof Json.Arr array) {
      Shape element = shape instanceof Shape.ListOf list ? list.element() : Shape.Any.ANY;
      String separator = "[";
      for (Json each : array.elements()) {
        text.append(separator);
        append(each, element);
        separator = ", ";
      }
      text.append(array.elements().isEmpty() ? "[]" : "]");
    } else if (value instanceof Json.Obj object) {
      if (shape instanceof Shape.Struct struct) {
        appendStructure(object, struct);
      } else {
        appendMap(object, shape instanceof Shape.MapOf map ? map.value() : Shape.Any.ANY);
      }
    } else {
      text.append(value == Json.Null.INSTANCE ? "null" : value == Json.Bool.TRUE);
    }
  }

  private void appendStructure(Json.Obj object, Shape.Struct shape) {
    text.append(shape.name()).append('(');
    String separator = "";
    for (Shape.Member member : shape.members()) {
      Json value = object.get(member.name());
      if (value != null) {
        text.append(separator).append(member.path()).append('=');
        append(value, member.shape());
        separator = ", ";
      }
    }
    text.append(')');
  }

  private void appendMap(Json.Obj object, Shape value) {
    text.append('{');
    String separator = "";
    for (Map.Entry<String, Json> entry : object.members().entrySet()) {
      text.append(separator).append(entry.getKey()).append('=');
      append(entry.getValue(), value);
      separator = ", ";
    }
    text.append('}');
  }
}
