package io.stillpoint.protocol.expression;

import io.stillpoint.format.item.AttributeValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Applies a ProjectionExpression whose placeholders have been resolved. Immutable and thread-safe.
 *
 * <p>A nested attribute is returned inside its enclosing maps and lists. A list keeps only the
 * selected elements, in their original order and without gaps. This is DynamoDB's observed
 * behavior; the Developer Guide does not specify it.
 */
public final class Projection {
  private final UnaryOperator<Map<String, AttributeValue>> select;
  private final ReferencedAttributes attributes;

  Projection(PathTree paths, ReferencedAttributes attributes) {
    this(item -> pick(item, paths), attributes);
  }

  Projection(UnaryOperator<Map<String, AttributeValue>> select, ReferencedAttributes attributes) {
    this.select = select;
    this.attributes = attributes;
  }

  /** Returns the selected parts of an item, or an empty map if no path matches. */
  public Map<String, AttributeValue> apply(Map<String, AttributeValue> item) {
    return select.apply(item);
  }

  /** Returns the attributes that the projection references. */
  public ReferencedAttributes attributes() {
    return attributes;
  }

  private static Map<String, AttributeValue> pick(
      Map<String, AttributeValue> from, PathTree paths) {
    Map<String, AttributeValue> picked = new LinkedHashMap<>();
    paths
        .attributes()
        .forEach(
            (name, subtree) -> {
              AttributeValue value = pick(from.get(name), subtree);
              if (value != null) {
                picked.put(name, value);
              }
            });
    return picked;
  }

  private static @Nullable AttributeValue pick(@Nullable AttributeValue from, PathTree paths) {
    if (from == null || paths.isLeaf()) {
      return from;
    }
    if (from instanceof AttributeValue.M map) {
      Map<String, AttributeValue> picked = pick(map.values(), paths);
      return picked.isEmpty() ? null : new AttributeValue.M(picked);
    }
    if (from instanceof AttributeValue.L list) {
      List<AttributeValue> picked = pick(list.values(), paths);
      return picked.isEmpty() ? null : new AttributeValue.L(picked);
    }
    return null;
  }

  private static List<AttributeValue> pick(List<AttributeValue> from, PathTree paths) {
    List<AttributeValue> picked = new ArrayList<>();
    paths
        .elements()
        .headMap(from.size())
        .forEach(
            (index, subtree) -> {
              AttributeValue value = pick(from.get(index), subtree);
              if (value != null) {
                picked.add(value);
              }
            });
    return picked;
  }
}
