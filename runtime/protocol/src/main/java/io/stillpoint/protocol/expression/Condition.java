package io.stillpoint.protocol.expression;

import io.stillpoint.format.item.AttributeValue;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Evaluates a ConditionExpression or FilterExpression whose placeholders have been resolved.
 * Immutable and thread-safe.
 */
public final class Condition {
  private final ExpressionKind kind;
  private final Predicate<Map<String, AttributeValue>> test;
  private final ReferencedAttributes attributes;

  Condition(
      ExpressionKind kind,
      Predicate<Map<String, AttributeValue>> test,
      ReferencedAttributes attributes) {
    this.kind = kind;
    this.test = test;
    this.attributes = attributes;
  }

  /**
   * Evaluates the condition against an item.
   *
   * @param item the item's attributes, or an empty map if the item does not exist
   */
  public boolean test(Map<String, AttributeValue> item) {
    return test.test(item);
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
