package io.stillpoint.protocol.partiql;

import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.Syntax;
import io.stillpoint.protocol.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Replaces the literals and parameters of one statement with placeholders. A parameter stands for a
 * whole value, so {@code [1, ?]} is refused. Only the item of an INSERT can hold parameters.
 */
final class ValueLowering {
  private final Map<String, ValueTemplate> templates = new HashMap<>();
  private final List<String> ordered = new ArrayList<>();

  /** Returns the values lowered so far, by placeholder. */
  Map<String, ValueTemplate> templates() {
    return Map.copyOf(templates);
  }

  /** Returns the placeholders whose values must be of a type that has an order. */
  List<String> ordered() {
    return List.copyOf(ordered);
  }

  void markOrdered(Syntax.ValuePlaceholder value) {
    ordered.add(value.placeholder());
  }

  Syntax.ValuePlaceholder value(Node node) {
    if (!isValue(node)) {
      throw Refusals.unsupported(node);
    }
    return register(template(node));
  }

  /** Like {@link #value}, for a value that must be a set. */
  Syntax.ValuePlaceholder set(Node node, Supplier<ServiceException> otherwise) {
    if (!isValue(node)) {
      throw otherwise.get();
    }
    ValueTemplate template = template(node);
    return register(parameters -> {
      Json.Obj value = template.expand(parameters);
      if (value.get("SS") == null && value.get("NS") == null && value.get("BS") == null) {
        throw otherwise.get();
      }
      return value;
    });
  }

  /** Like {@link #value}, for the item of an INSERT. */
  Syntax.ValuePlaceholder item(Node node) {
    if (!(node instanceof Node.Tuple tuple)) {
      return value(node);
    }
    Map<String, ValueTemplate> attributes = new LinkedHashMap<>();
    for (Node.Field field : tuple.fields()) {
      attributes.put(
          Literals.key(field, attributes.keySet(), Literals.Place.ROOT), template(field.value()));
    }
    return register(parameters -> {
      Map<String, Json> item = new LinkedHashMap<>();
      attributes.forEach((name, template) -> item.put(name, template.expand(parameters)));
      return Literals.typed("M", new Json.Obj(item));
    });
  }

  private static boolean isValue(Node node) {
    return node instanceof Node.Parameter
        || node instanceof Node.Literal
        || node instanceof Node.Sequence
        || node instanceof Node.Tuple;
  }

  private static ValueTemplate template(Node node) {
    if (node instanceof Node.Parameter parameter) {
      int index = parameter.index();
      return parameters -> parameters.get(index);
    }
    Json.Obj literal = Literals.toJson(node);
    return _ -> literal;
  }

  private Syntax.ValuePlaceholder register(ValueTemplate template) {
    String name = ":" + templates.size();
    templates.put(name, template);
    return new Syntax.ValuePlaceholder(name);
  }
}
