package io.stillpoint.engine.item.write;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.catalog.index.IndexKeys;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ConditionFailedException;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.Condition;
import io.stillpoint.protocol.model.StoredItem;
import org.jspecify.annotations.Nullable;

/**
 * The condition that a stored item must meet for a write to be applied.
 *
 * @param condition null for an unconditional write
 * @param returnsItem whether the error for a failed condition includes the stored item
 * @param requiresAbsent whether an existing item is a duplicate, as for an INSERT statement
 */
public record Precondition(
    @Nullable Condition condition, boolean returnsItem, boolean requiresAbsent) {
  /** The precondition of an unconditional write. */
  public static final Precondition NONE = new Precondition(null, false);

  /** The precondition of an INSERT statement. */
  public static final Precondition ABSENT = new Precondition(null, false, true);

  public Precondition(@Nullable Condition condition, boolean returnsItem) {
    this(condition, returnsItem, false);
  }

  boolean isPresent() {
    return condition != null || requiresAbsent;
  }

  void validate(TableDefinition table) {
    if (condition != null) {
      IndexKeys.requireScalarKeys(table, condition.attributes());
    }
  }

  /**
   * Evaluates the condition against the stored item, which is null if it does not exist.
   *
   * @throws ConditionFailedException if the condition is false
   */
  void require(@Nullable StoredItem current, Deadline deadline) {
    if (requiresAbsent && current != null) {
      throw new ServiceException(ErrorType.DUPLICATE_ITEM, "Duplicate primary key exists in table");
    }
    if (condition != null && !condition.test(current == null ? null : current.json(), deadline)) {
      throw new ConditionFailedException(returnsItem && current != null ? current.json() : null);
    }
  }
}
