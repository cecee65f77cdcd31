package io.stillpoint.engine.item.write;

import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.model.StoredItem;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Makes a transaction depend on a condition on an item, without changing the item. */
public record CheckAction(Map<String, AttributeValue> key, Precondition precondition)
    implements ItemAction {
  @Override
  public Effect evaluate(TableDefinition table, @Nullable StoredItem current, Deadline deadline) {
    return new Effect(Change.Kind.CHECK, current, null);
  }
}
