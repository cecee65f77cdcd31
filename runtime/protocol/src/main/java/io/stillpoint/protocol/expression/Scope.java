package io.stillpoint.protocol.expression;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.format.item.AttributeValue;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The item against which an expression is evaluated, and the time allowed for that. Every operand
 * gets its value here, and every operator takes about linear time in its operands, so an evaluation
 * stops soon after its deadline.
 */
final class Scope {
  private final Map<String, AttributeValue> item;
  private final Deadline deadline;

  Scope(Map<String, AttributeValue> item, Deadline deadline) {
    this.item = item;
    this.deadline = deadline;
  }

  /** Returns the item's value at a path, or null if there is none. */
  @Nullable AttributeValue valueAt(DocumentPath path) {
    EvaluationTimeoutException.check(deadline);
    return path.valueIn(item);
  }

  AttributeValue constant(AttributeValue value) {
    EvaluationTimeoutException.check(deadline);
    return value;
  }
}
