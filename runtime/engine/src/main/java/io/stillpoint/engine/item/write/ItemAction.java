package io.stillpoint.engine.item.write;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.Weighted;
import io.stillpoint.protocol.model.StoredItem;
import io.stillpoint.protocol.validation.KeyValidation;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A write to one item, with its expressions already bound. Actions do not depend on the API call
 * that produced them, and may be evaluated again after a conflict.
 */
public sealed interface ItemAction
    permits PutAction, UpdateAction, DeleteAction, ExpireAction, CheckAction {
  /**
   * The kind of request that contains an action. DynamoDB words and orders its validation errors
   * differently for each.
   */
  enum Context {
    SINGLE,
    BATCH,
    TRANSACTION
  }

  /** Returns the attributes that hold the primary key: the whole item for a put. */
  Map<String, AttributeValue> key();

  /** Returns the condition that the stored item must meet. */
  Precondition precondition();

  /**
   * Validates this action against a table's schema.
   *
   * @throws ServiceException VALIDATION, with DynamoDB's message
   */
  default void validate(TableDefinition table, Context context) {
    KeyValidation.checkKey(table.key(), key());
    precondition().validate(table);
  }

  /**
   * Computes the effect on an item that meets the precondition. Has no side effects.
   *
   * @param current the stored item; null if it does not exist or, for a blind write, was not read
   * @throws ServiceException VALIDATION if the resulting item would be invalid; SERVICE_UNAVAILABLE
   *     if the deadline passes
   */
  Effect evaluate(TableDefinition table, @Nullable StoredItem current, Deadline deadline);

  /** Returns the total {@linkplain Weighted#weight weight} of the action's expressions. */
  default long weight() {
    return Weighted.of(precondition().condition());
  }

  /** Returns whether the action is blind: its effect does not depend on the stored item. */
  default boolean isBlind() {
    return false;
  }
}
