package io.stillpoint.protocol.model;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.ConstraintCheck;
import io.stillpoint.protocol.validation.FaultException;
import io.stillpoint.protocol.validation.Shape;
import io.stillpoint.protocol.validation.TypeCheck;
import io.stillpoint.protocol.validation.WholeNumber;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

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
  @Nullable String text(String name) {
    return object.get(name) instanceof Json.Str text ? text.value() : null;
  }

  /** Returns a string member that is known to be present, as are those that the shape requires. */
  String requiredText(String name) {
    return Objects.requireNonNull(text(name), name);
  }

  <E extends Enum<E>> E requiredEnumValue(String name, Class<E> type) {
    return Enum.valueOf(type, requiredText(name));
  }

  Input requiredStruct(String name) {
    return Objects.requireNonNull(struct(name), name);
  }

  Map<String, Input> requiredStructMap(String name) {
    return Objects.requireNonNull(structMap(name), name);
  }

  List<String> requiredTextList(String name) {
    return Objects.requireNonNull(textList(name), name);
  }

  Map<String, AttributeValue> requiredAttributes(String name) {
    return Objects.requireNonNull(attributes(name), name);
  }

  /** Returns a boolean member, or the default if it is absent. */
  boolean bool(String name, boolean defaultValue) {
    Json value = object.get(name);
    if (value instanceof Json.Str text) {
      return Objects.requireNonNull(TypeCheck.parseBoolean(text.value()));
    }
    return value == null ? defaultValue : value == Json.Bool.TRUE;
  }

  /** Returns an integer member, or null if it is absent. */
  @Nullable Long number(String name) {
    return object.get(name) instanceof Json.Num number ? WholeNumber.of(number) : null;
  }

  /** Returns an integer member clamped to the range of int, or the default if it is absent. */
  int clampedInt(String name, int defaultValue) {
    Long number = number(name);
    return number == null ? defaultValue : Math.clamp(number, Integer.MIN_VALUE, Integer.MAX_VALUE);
  }

  /** Returns an enum member, or the default if it is absent. */
  <E extends Enum<E>> E enumValue(String name, Class<E> type, E defaultValue) {
    return Objects.requireNonNullElse(enumValue(name, type), defaultValue);
  }

  /** Returns an enum member, or null if it is absent. */
  <E extends Enum<E>> @Nullable E enumValue(String name, Class<E> type) {
    String text = text(name);
    return text == null ? null : Enum.valueOf(type, text);
  }

  TableRef table(String name) {
    return TableRef.of(requiredText(name));
  }

  /** Returns a list of strings, or null if the member is absent. */
  @Nullable List<String> textList(String name) {
    if (!(object.get(name) instanceof Json.Arr array)) {
      return null;
    }
    List<String> texts = new ArrayList<>();
    for (Json element : array.elements()) {
      if (element instanceof Json.Str text) {
        texts.add(text.value());
      } else {
        throw ServiceException.invalidParameter(name + " may not contain null");
      }
    }
    return texts;
  }

  /** Returns a nested structure, or null if it is absent. */
  @Nullable Input struct(String name) {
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
  @Nullable Map<String, Input> structMap(String name) {
    return map(
        name,
        value -> new Input(value instanceof Json.Obj object ? object : new Json.Obj(Map.of())));
  }

  /** Returns a map of strings, or null if the member is absent. */
  @Nullable Map<String, String> textMap(String name) {
    return map(name, value -> value instanceof Json.Str text ? text.value() : "");
  }

  private <V> @Nullable Map<String, V> map(String name, Function<Json, V> value) {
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
   * @throws FaultException for the first invalid value
   */
  @Nullable Map<String, AttributeValue> attributes(String name) {
    return object.get(name) instanceof Json.Obj attributes
        ? AttributeValues.decodeAll(attributes)
        : null;
  }
}
