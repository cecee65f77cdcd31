package io.stillpoint.engine.item.write;

import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.model.StoredItem;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Deletes an item. Deleting an item that does not exist succeeds. */
public record DeleteAction(Map<String, AttributeValue> key, Precondition precondition)
    implements ItemAction {
  @Override
  public Effect evaluate(TableDefinition table, @Nullable StoredItem current, Deadline deadline) {
    // Commit even if the item is absent: an earlier delete may be visible but not yet durable.
    return new Effect(Change.Kind.DELETE, null, null);
  }

  @Override
  public boolean isBlind() {
    return !precondition.isPresent();
  }
}
