package io.stillpoint.protocol.expression;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates a ConditionExpression or FilterExpression whose placeholders have been resolved.
 * Immutable and thread-safe.
 */
public final class Condition implements Weighted {
  private final ExpressionKind kind;
  private final Predicate<Scope> test;
  private final ReferencedAttributes attributes;
  private final Set<String> names;
  private final long weight;

  /** Compiles a condition, whose operands the binding records. */
  Condition(ExpressionKind kind, Syntax expression, Binding binding) {
    this.kind = kind;
    test = new ConditionBinder(binding).condition(expression);
    attributes = binding.attributes();
    names = attributes.all();
    weight = binding.weight();
  }

  /**
   * Evaluates the condition against an item, of which it decodes only the attributes that it names.
   *
   * @param item canonical JSON, or null if the item does not exist
   * @throws EvaluationTimeoutException if the deadline passes
   */
  public boolean test(@Nullable Bytes item, Deadline deadline) {
    return test(item == null ? Map.of() : CanonicalJson.attributes(item, names), deadline);
  }

  boolean test(Map<String, AttributeValue> item, Deadline deadline) {
    return test.test(new Scope(item, deadline));
  }

  @Override
  public long weight() {
    return weight;
  }

  /** Returns the attributes that the condition references. */
  public ReferencedAttributes attributes() {
    return attributes;
  }

  /** Returns the parameter that the condition came from. */
  public ExpressionKind kind() {
    return kind;
  }
}
