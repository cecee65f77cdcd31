package io.stillpoint.protocol.validation;

import io.stillpoint.protocol.json.Json;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Formats a request value for a validation error as DynamoDB does: strings verbatim, lists in
 * brackets, and structures as {@code KeySchemaElement(attributeName=pk, keyType=HASH)}. Long values
 * are truncated to bound the size of the response.
 */
final class ErrorValueFormatter {
  private static final int MAX_LENGTH = 4096;

  private final StringBuilder text = new StringBuilder();

  private final String comma;

  private ErrorValueFormatter(String comma) {
    this.comma = comma;
  }

  static String format(Json value, Shape shape) {
    ErrorValueFormatter formatter = new ErrorValueFormatter(", ");
    formatter.append(value, shape);
    return formatter.text.toString();
  }

  /** Formats a value as compact JSON, but without escapes. */
  static String formatAsJson(Json value) {
    ErrorValueFormatter formatter = new ErrorValueFormatter(",");
    formatter.appendJson(value);
    return formatter.text.toString();
  }

  private void appendJson(Json value) {
    switch (value) {
      case Json.Str string -> appendQuoted(string.value());
      case Json.Arr array -> appendAll("[", array.elements(), this::appendJson, "]");
      case Json.Obj object ->
          appendAll("{", object.members().entrySet(), this::appendJsonMember, "}");
      case Json.Num _, Json.Bool _, Json.Null _ -> append(value, Shape.Any.ANY);
    }
  }

  private void appendJsonMember(Map.Entry<String, Json> member) {
    appendQuoted(member.getKey());
    text.append(':');
    appendJson(member.getValue());
  }

  private void appendQuoted(String value) {
    text.append('"');
    appendText(value);
    text.append('"');
  }

  private void append(@Nullable Json value, Shape shape) {
    switch (value) {
      case Json.Str string -> appendText(string.value());
      case Json.Num number -> {
        Long whole = WholeNumber.of(number);
        appendText(whole == null ? number.text() : whole.toString());
      }
      case Json.Arr array -> {
        Shape element = shape instanceof Shape.ListOf list ? list.element() : Shape.Any.ANY;
        appendAll("[", array.elements(), each -> append(each, element), "]");
      }
      case Json.Obj object -> appendObject(object, shape);
      case null, default ->
          text.append(value == Json.Null.INSTANCE ? "null" : value == Json.Bool.TRUE);
    }
  }

  private void appendObject(Json.Obj object, Shape shape) {
    if (shape instanceof Shape.Struct struct) {
      appendAll(
          struct.name() + "(",
          struct.members().stream().filter(member -> object.get(member.name()) != null).toList(),
          member -> appendMember(member.path(), object.get(member.name()), member.shape()),
          ")");
    } else {
      Shape value = shape instanceof Shape.MapOf map ? map.value() : Shape.Any.ANY;
      appendAll(
          "{",
          object.members().entrySet(),
          entry -> appendMember(entry.getKey(), entry.getValue(), value),
          "}");
    }
  }

  private void appendMember(String name, @Nullable Json value, Shape shape) {
    appendText(name);
    text.append('=');
    append(value, shape);
  }

  /** Appends as many elements as fit, and always the closing bracket. */
  private <T> void appendAll(
      String open, Iterable<T> elements, Consumer<T> appender, String close) {
    text.append(open);
    String separator = "";
    for (T element : elements) {
      text.append(separator);
      if (text.length() >= MAX_LENGTH) {
        text.append('…');
        break;
      }
      appender.accept(element);
      separator = comma;
    }
    text.append(close);
  }

  private void appendText(String value) {
    int room = Math.max(1, MAX_LENGTH - text.length());
    if (value.length() <= room) {
      text.append(value);
    } else {
      int end = Character.isLowSurrogate(value.charAt(room)) ? room - 1 : room;
      text.append(value, 0, end).append('…');
    }
  }
}
