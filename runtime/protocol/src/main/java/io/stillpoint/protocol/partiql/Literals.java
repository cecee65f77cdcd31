package io.stillpoint.protocol.partiql;

import io.stillpoint.format.item.Numbers;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.model.AttributeValues;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Turns literals into DynamoDB JSON (Developer Guide, "PartiQL data types for DynamoDB"). */
final class Literals {
  /**
   * Where a part lies in its value, as in {@code root.a[0]}.
   *
   * @param member null for the element of a list that has the given index
   */
  record Place(@Nullable Place parent, @Nullable String member, int index) {
    static final Place ROOT = new Place(null, null, 0);

    @Override
    public String toString() {
      if (parent == null) {
        return "root";
      }
      return parent + (member == null ? "[" + index + "]" : "." + member);
    }
  }

  private Literals() {}

  /** Converts a whole value. If a name or a call stands in its place, the error quotes that. */
  static Json.Obj toJson(Node node) {
    return switch (node) {
      case Node.Name name -> throw unsupported(name.token().text(), node, Place.ROOT);
      case Node.Call call -> throw unsupported(call.function(), node, Place.ROOT);
      default -> convert(node, Place.ROOT);
    };
  }

  private static Json.Obj convert(Node node, Place place) {
    return switch (node) {
      case Node.Literal literal -> scalar(literal, place);
      case Node.Sequence bag when bag.bag() -> set(bag.elements(), place);
      case Node.Sequence list -> list(list.elements(), place);
      case Node.Tuple tuple -> map(tuple.fields(), place);
      default -> throw unsupported(node.typeName(), node, place);
    };
  }

  private static Json.Obj scalar(Node.Literal literal, Place place) {
    Token token = literal.token();
    return switch (token.kind()) {
      case STRING -> typed("S", new Json.Str(token.text()));
      case NUMBER -> number(token.text(), place);
      case ION -> throw unsupported("Ion", literal, place);
      default ->
          switch (token.text()) {
            case "TRUE" -> typed("BOOL", Json.Bool.TRUE);
            case "FALSE" -> typed("BOOL", Json.Bool.FALSE);
            case "NULL" -> typed("NULL", Json.Bool.TRUE);
            default -> throw unsupported(literal.typeName(), literal, place);
          };
    };
  }

  private static Json.Obj number(String text, Place place) {
    Json.Obj number = typed("N", new Json.Str(text));
    // A short number without an exponent is always valid.
    if (text.length() > Numbers.MAX_PRECISION || text.contains("e") || text.contains("E")) {
      try {
        AttributeValues.decode(number);
      } catch (ServiceException e) {
        throw ServiceException.validation(e.getMessage() + " under " + place);
      }
    }
    return number;
  }

  private static Json.Obj list(List<Node> elements, Place place) {
    List<Json> values = new ArrayList<>();
    for (Node element : elements) {
      values.add(convert(element, new Place(place, null, values.size())));
    }
    return typed("L", new Json.Arr(values));
  }

  /** The first element decides the type of a set. */
  private static Json.Obj set(List<Node> elements, Place place) {
    if (elements.isEmpty()) {
      throw ServiceException.validation("Empty bags are not supported");
    }
    Node first = elements.getFirst();
    if (!(first instanceof Node.Literal)) {
      throw notInSet(first);
    }
    String type = first.token().kind() == Token.Kind.NUMBER ? "N" : "S";
    List<Json> values = new ArrayList<>();
    for (Node element : elements) {
      Json value = convert(element, place).get(type);
      if (value == null) {
        throw notInSet(element);
      }
      values.add(value);
    }
    return typed(type + "S", new Json.Arr(values));
  }

  private static Json.Obj map(List<Node.Field> fields, Place place) {
    Map<String, Json> members = new LinkedHashMap<>();
    for (Node.Field field : fields) {
      String key = key(field, members.keySet(), place);
      members.put(key, convert(field.value(), new Place(place, key, 0)));
    }
    return typed("M", new Json.Obj(members));
  }

  /** Returns the name of a tuple's member, which must be a string that the tuple has not used. */
  static String key(Node.Field field, Set<String> used, Place tuple) {
    Node name = field.name();
    Token token = name.token();
    boolean literal = name instanceof Node.Literal && !token.is("MISSING");
    if (!literal || token.kind() != Token.Kind.STRING) {
      String type = literal ? token.ionType() : name.typeName();
      throw Refusals.at(
          token, "Tuple keys must be of type String. Actual type: " + type + " under " + tuple);
    }
    if (used.contains(token.text())) {
      throw ServiceException.validation(
          "A map names the attribute '" + token.text() + "' more than once");
    }
    return token.text();
  }

  static Json.Obj typed(String type, Json value) {
    return new Json.Obj(Map.of(type, value));
  }

  private static ServiceException unsupported(String type, Node node, Place place) {
    return Refusals.at(node.token(), "Unsupported data type: " + type + " under key " + place);
  }

  private static ServiceException notInSet(Node element) {
    return Refusals.at(
        element.token(),
        "Unsupported data type in Bag. DynamoDB only supports either numbers or strings in bags");
  }
}
