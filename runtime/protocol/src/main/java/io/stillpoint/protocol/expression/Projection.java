package io.stillpoint.protocol.expression;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Applies a ProjectionExpression whose placeholders have been resolved. Immutable and thread-safe.
 *
 * <p>A nested attribute is returned inside its enclosing maps and lists. A list keeps only the
 * selected elements, in their original order and without gaps. This is DynamoDB's observed
 * behavior; the Developer Guide does not specify it.
 */
public final class Projection implements Weighted {
  private final BiFunction<Map<String, AttributeValue>, Deadline, Map<String, AttributeValue>>
      select;
  private final ReferencedAttributes attributes;
  private final Set<String> names;
  private final long weight;

  Projection(PathTree paths, Binding binding) {
    this((item, deadline) -> pick(item, paths, deadline), binding);
  }

  Projection(
      BiFunction<Map<String, AttributeValue>, Deadline, Map<String, AttributeValue>> select,
      Binding binding) {
    this.select = select;
    attributes = binding.attributes();
    names = attributes.all();
    weight = binding.weight();
  }

  /**
   * Returns the selected parts of an item, which are an empty object if no path matches. Both are
   * canonical JSON. Only a projection with a nested path decodes the attributes that it names.
   *
   * @throws EvaluationTimeoutException if the deadline passes
   */
  public Bytes apply(Bytes item, Deadline deadline) {
    return attributes.nested().isEmpty()
        ? CanonicalJson.select(item, names)
        : CanonicalJson.encode(apply(CanonicalJson.attributes(item, names), deadline));
  }

  /** Like {@link #apply(Bytes, Deadline)}, for attributes that are not stored as JSON. */
  public Map<String, AttributeValue> apply(Map<String, AttributeValue> item, Deadline deadline) {
    return select.apply(item, deadline);
  }

  @Override
  public long weight() {
    return weight;
  }

  /** Returns the attributes that the projection references. */
  public ReferencedAttributes attributes() {
    return attributes;
  }

  static Map<String, AttributeValue> pick(
      Map<String, AttributeValue> from, PathTree paths, Deadline deadline) {
    Map<String, AttributeValue> picked = new LinkedHashMap<>();
    paths
        .attributes()
        .forEach((name, subtree) -> {
          AttributeValue value = pick(from.get(name), subtree, deadline);
          if (value != null) {
            picked.put(name, value);
          }
        });
    return picked;
  }

  private static @Nullable AttributeValue pick(
      @Nullable AttributeValue from, PathTree paths, Deadline deadline) {
    EvaluationTimeoutException.check(deadline);
    if (from == null || paths.isLeaf()) {
      return from;
    }
    if (from instanceof AttributeValue.M map) {
      Map<String, AttributeValue> picked = pick(map.values(), paths, deadline);
      return picked.isEmpty() ? null : new AttributeValue.M(picked);
    }
    if (from instanceof AttributeValue.L list) {
      List<AttributeValue> picked = pick(list.values(), paths, deadline);
      return picked.isEmpty() ? null : new AttributeValue.L(picked);
    }
    return null;
  }

  private static List<AttributeValue> pick(
      List<AttributeValue> from, PathTree paths, Deadline deadline) {
    List<AttributeValue> picked = new ArrayList<>();
    paths
        .elements()
        .headMap(from.size())
        .forEach((index, subtree) -> {
          AttributeValue value = pick(from.get(index), subtree, deadline);
          if (value != null) {
            picked.add(value);
          }
        });
    return picked;
  }
}
