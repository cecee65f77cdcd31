package io.stillpoint.protocol.model;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.ConstraintCheck;
import io.stillpoint.protocol.validation.Shape;
import io.stillpoint.protocol.validation.TypeCheck;
import io.stillpoint.protocol.validation.WholeNumber;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Provides typed access to the members of a type-checked request or nested structure. */
record Input(Json.Obj object) {

  /**
   * Validates a request with {@link TypeCheck} and then {@link ConstraintCheck}.
   *
   * @throws ServiceException if either check fails
   */
  static Input validate(Json.Obj request, Shape.Struct shape) {
    TypeCheck.check(request, shape);
    ConstraintCheck.check(request, shape);
    return new Input(request);
  }

  static ServiceException invalid(String message) {
    return ServiceException.validation(message);
  }

  boolean has(String name) {
    return object.get(name) != null;
  }

  /** Returns a string member, or null if it is absent. */
  String text(String name) {
    return object.get(name) instanceof Json.Str text ? text.value() : null;
  }

  /** Returns a boolean member, or the default if it is absent. */
  boolean bool(String name, boolean defaultValue) {
    Json value = object.get(name);
    if (value instanceof Json.Str text) {
      return TypeCheck.parseBoolean(text.value());
    }
    return value == null ? defaultValue : value == Json.Bool.TRUE;
  }

  /** Returns an integer member, or null if it is absent. */
  Long number(String name) {
    return object.get(name) instanceof Json.Num number ? WholeNumber.of(number) : null;
  }

  /** Returns an integer member clamped to the range of int, or the default if it is absent. */
  int clampedInt(String name, int defaultValue) {
    Long number = number(name);
    return number == null
        ? defaultValue
        : (int) Math.max(Integer.MIN_VALUE, Math.min(Integer.MAX_VALUE, number));
  }

  /** Returns an enum member, or the default if it is absent. */
  <E extends Enum<E>> E enumValue(String name, Class<E> type, E defaultValue) {
    String text = text(name);
    return text == null ? defaultValue : Enum.valueOf(type, text);
  }

  TableRef table(String name) {
    return TableRef.of(text(name));
  }

  /** Returns a list of strings, or null if the member is absent. */
  List<String> textList(String name) {
    if (!(object.get(name) instanceof Json.Arr array)) {
      return null;
    }
    List<String> texts = new ArrayList<>();
    for (Json element : array.elements()) {
      if (element instanceof Json.Str text) {
        texts.add(text.value());
      }
    }
    return texts;
  }

  /** Returns a nested structure, or null if it is absent. */
  Input struct(String name) {
    return object.get(name) instanceof Json.Obj struct ? new Input(struct) : null;
  }

  /** Returns a list of structures, which is empty if the member is absent. */
  List<Input> structList(String name) {
    List<Input> structs = new ArrayList<>();
    if (object.get(name) instanceof Json.Arr array) {
      for (Json element : array.elements()) {
        structs.add(new Input(element instanceof Json.Obj o ? o : new Json.Obj(Map.of())));
      }
    }
    return structs;
  }

  /** Returns a map of structures, or null if the member is absent. */
  Map<String, Input> structMap(String name) {
    return map(
        name,
        value -> new Input(value instanceof Json.Obj object ? object : new Json.Obj(Map.of())));
  }

  /** Returns a map of strings, or null if the member is absent. */
  Map<String, String> textMap(String name) {
    return map(name, value -> value instanceof Json.Str text ? text.value() : "");
  }

  private <V> Map<String, V> map(String name, Function<Json, V> value) {
    if (!(object.get(name) instanceof Json.Obj map)) {
      return null;
    }
    Map<String, V> values = new LinkedHashMap<>();
    map.members().forEach((key, each) -> values.put(key, value.apply(each)));
    return values;
  }

  /**
   * Decodes an item or key, or returns null if the member is absent.
   *
   * @throws InvalidValueException for the first invalid value
   */
  Map<String, AttributeValue> attributes(String name) {
    return object.get(name) instanceof Json.Obj attributes
        ? AttributeValues.decodeAll(attributes)
        : null;
  }
}
