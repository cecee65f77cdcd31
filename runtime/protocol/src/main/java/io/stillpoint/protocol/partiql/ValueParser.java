package io.stillpoint.protocol.partiql;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.Syntax;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.model.AttributeValues;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Parses literals and parameters (Developer Guide, "PartiQL data types for DynamoDB"). */
final class ValueParser {
  private static final Set<String> FIRST_TOKENS =
      Set.of("?", "TRUE", "FALSE", "NULL", "-", "+", "[", "{", "<<");

  private record Field(ValueTemplate name, ValueTemplate value) {}

  private final Tokens tokens;
  private final Map<String, ValueTemplate> templates = new HashMap<>();
  private int parameterCount;

  ValueParser(Tokens tokens) {
    this.tokens = tokens;
  }

  /** Returns the values parsed so far, by placeholder. */
  Map<String, ValueTemplate> templates() {
    return Map.copyOf(templates);
  }

  int parameterCount() {
    return parameterCount;
  }

  boolean isAtValue() {
    return tokens.is(Tokens.Type.STRING)
        || tokens.is(Tokens.Type.NUMBER)
        || tokens.isIn(FIRST_TOKENS);
  }

  /** Parses a value and returns a new placeholder for it. */
  Syntax.ValuePlaceholder placeholder() {
    return register(value());
  }

  /** Like {@link #placeholder}, for a value that must be a set. */
  Syntax.ValuePlaceholder setPlaceholder() {
    ValueTemplate template = value();
    return register(parameters -> {
      Json.Obj value = template.expand(parameters);
      if (value.get("SS") == null && value.get("NS") == null && value.get("BS") == null) {
        throw ServiceException.validation(
            "SET_ADD and SET_DELETE take their elements as a set, such as <<'a'>>");
      }
      return value;
    });
  }

  private Syntax.ValuePlaceholder register(ValueTemplate template) {
    String name = ":" + templates.size();
    templates.put(name, template);
    return new Syntax.ValuePlaceholder(name);
  }

  private ValueTemplate value() {
    if (tokens.accept("?")) {
      int position = parameterCount++;
      return parameters -> parameters.get(position);
    } else if (tokens.is("[")) {
      List<ValueTemplate> elements = tokens.list("[", "]", this::value);
      return parameters -> typed("L", new Json.Arr(List.copyOf(expand(elements, parameters))));
    } else if (tokens.is("<<")) {
      List<ValueTemplate> elements = tokens.list("<<", ">>", this::value);
      return parameters -> set(expand(elements, parameters));
    } else if (tokens.is("{")) {
      List<Field> fields = tokens.list("{", "}", this::field);
      return parameters -> map(fields, parameters);
    }
    Json.Obj scalar = scalar();
    return parameters -> scalar;
  }

  private Field field() {
    ValueTemplate name = value();
    tokens.expect(":");
    return new Field(name, value());
  }

  private Json.Obj scalar() {
    if (tokens.is(Tokens.Type.STRING)) {
      return typed("S", new Json.Str(tokens.next()));
    } else if (tokens.accept("TRUE")) {
      return typed("BOOL", Json.Bool.TRUE);
    } else if (tokens.accept("FALSE")) {
      return typed("BOOL", Json.Bool.FALSE);
    } else if (tokens.accept("NULL")) {
      return typed("NULL", Json.Bool.TRUE);
    }
    String sign = !tokens.accept("+") && tokens.accept("-") ? "-" : "";
    if (!tokens.is(Tokens.Type.NUMBER)) {
      throw tokens.expected("a value (strings take single quotes)");
    }
    return typed("N", new Json.Str(sign + tokens.next()));
  }

  private static List<Json.Obj> expand(List<ValueTemplate> elements, List<Json.Obj> parameters) {
    List<Json.Obj> values = new ArrayList<>();
    for (ValueTemplate element : elements) {
      values.add(element.expand(parameters));
    }
    return values;
  }

  private static Json.Obj set(List<Json.Obj> elements) {
    if (elements.isEmpty()) {
      throw ServiceException.validation("A set needs at least one element between << and >>");
    }
    List<String> types =
        elements.stream()
            .map(element -> AttributeValues.decode(element).type().name())
            .distinct()
            .toList();
    String type = types.get(0);
    if (types.size() > 1 || !Set.of("S", "N", "B").contains(type)) {
      throw ServiceException.validation(
          "A set holds only strings, only numbers or only binary values. Use a list for anything else");
    }
    return typed(
        type + "S", new Json.Arr(elements.stream().map(element -> element.get(type)).toList()));
  }

  private static Json.Obj map(List<Field> fields, List<Json.Obj> parameters) {
    Map<String, Json> members = new LinkedHashMap<>();
    for (Field field : fields) {
      if (!(AttributeValues.decode(field.name().expand(parameters))
          instanceof AttributeValue.S name)) {
        throw ServiceException.validation(
            "Write each attribute name in a map as a string, such as {'id': 1}");
      }
      if (members.put(name.value(), field.value().expand(parameters)) != null) {
        throw ServiceException.validation(
            "A map names the attribute '" + name.value() + "' more than once");
      }
    }
    return typed("M", new Json.Obj(members));
  }

  private static Json.Obj typed(String type, Json value) {
    return new Json.Obj(Map.of(type, value));
  }
}
