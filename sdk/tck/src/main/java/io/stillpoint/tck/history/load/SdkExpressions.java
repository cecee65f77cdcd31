package io.stillpoint.tck.history.load;

import io.stillpoint.tck.history.Condition;
import io.stillpoint.tck.history.Mutation;
import io.stillpoint.tck.history.Values;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/**
 * Builds the expressions and placeholder maps of one write. Each accessor returns null if the
 * request must omit that parameter. Not thread-safe.
 */
final class SdkExpressions {
  private final Map<String, String> names = new HashMap<>();
  private final Map<String, AttributeValue> values = new HashMap<>();
  private final @Nullable String condition;
  private final @Nullable String update;

  SdkExpressions(String hash, Mutation mutation, Condition condition) {
    this.condition = condition(hash, condition);
    this.update = mutation instanceof Mutation.Update u ? update(u) : null;
  }

  @Nullable String condition() {
    return condition;
  }

  @Nullable String update() {
    return update;
  }

  @Nullable Map<String, String> names() {
    return names.isEmpty() ? null : names;
  }

  @Nullable Map<String, AttributeValue> values() {
    return values.isEmpty() ? null : values;
  }

  private @Nullable String condition(String hash, Condition source) {
    return switch (source) {
      case Condition.Absent _ -> "attribute_not_exists(" + name(hash) + ")";
      case Condition.Exists _ -> "attribute_exists(" + name(hash) + ")";
      case Condition.Equal equal -> name(equal.attribute()) + " = " + value(equal.value());
      default -> null;
    };
  }

  private String update(Mutation.Update source) {
    List<String> set = new ArrayList<>();
    List<String> add = new ArrayList<>();
    source.set().forEach((attribute, value) -> set.add(name(attribute) + " = " + value(value)));
    source
        .add()
        .forEach((attribute, delta) -> add.add(name(attribute) + " " + value(Values.n(delta))));
    List<String> remove = source.remove().stream().map(this::name).toList();
    List<String> clauses = new ArrayList<>();
    clause("SET ", set, clauses);
    clause("ADD ", add, clauses);
    clause("REMOVE ", remove, clauses);
    return String.join(" ", clauses);
  }

  private static void clause(String keyword, List<String> actions, List<String> clauses) {
    if (!actions.isEmpty()) {
      clauses.add(keyword + String.join(", ", actions));
    }
  }

  private String name(String attribute) {
    String placeholder = "#a" + names.size();
    names.put(placeholder, attribute);
    return placeholder;
  }

  private String value(String text) {
    String placeholder = ":v" + values.size();
    values.put(placeholder, SdkItems.decode(text));
    return placeholder;
  }
}
