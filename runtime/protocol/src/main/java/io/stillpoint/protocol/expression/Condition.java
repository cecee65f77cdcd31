package io.stillpoint.protocol.expression;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.format.item.AttributeValue;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Evaluates a ConditionExpression or FilterExpression whose placeholders have been resolved.
 * Immutable and thread-safe.
 */
public final class Condition implements Weighted {
  private final ExpressionKind kind;
  private final Predicate<Scope> test;
  private final ReferencedAttributes attributes;
  private final long weight;

  /** Compiles a condition, whose operands the binding records. */
  Condition(ExpressionKind kind, Syntax expression, Binding binding) {
    this.kind = kind;
    test = new ConditionBinder(binding).condition(expression);
    attributes = binding.attributes();
    weight = binding.weight();
  }

  /**
   * Evaluates the condition against an item.
   *
   * @param item the item's attributes, or an empty map if the item does not exist
   * @throws EvaluationTimeoutException if the deadline passes
   */
  public boolean test(Map<String, AttributeValue> item, Deadline deadline) {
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
