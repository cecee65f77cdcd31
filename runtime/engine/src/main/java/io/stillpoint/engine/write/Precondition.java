package io.stillpoint.engine.write;

import io.stillpoint.engine.error.ConditionFailedException;
import io.stillpoint.engine.expression.Condition;
import io.stillpoint.engine.index.IndexKeys;
import io.stillpoint.engine.model.StoredItem;
import io.stillpoint.format.table.TableDefinition;
import java.util.Map;

/**
 * The condition that a stored item must meet for a write to be applied.
 *
 * @param condition null for an unconditional write
 * @param returnsItem whether the error for a failed condition includes the stored item
 */
public record Precondition(Condition condition, boolean returnsItem) {
  /** The precondition of an unconditional write. */
  public static final Precondition NONE = new Precondition(null, false);

  boolean isPresent() {
    return condition != null;
  }

  void validate(TableDefinition table) {
    if (isPresent()) {
      IndexKeys.requireScalarKeys(table, condition.attributes());
    }
  }

  /**
   * Evaluates the condition against the stored item, which is null if it does not exist.
   *
   * @throws ConditionFailedException if the condition is false
   */
  void require(StoredItem current) {
    if (isPresent() && !condition.test(current == null ? Map.of() : current.attributes())) {
      throw new ConditionFailedException(returnsItem && current != null ? current.json() : null);
    }
  }
}
