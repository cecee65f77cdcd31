package io.stillpoint.engine.item.write;

import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.catalog.index.ExpiryIndex;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TimeToLive;
import io.stillpoint.protocol.model.StoredItem;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Deletes an item if it has expired under the table's TTL setting, and otherwise leaves it as it
 * is. The commit is conditional on both the item and the setting, so an item survives if a client
 * has just extended its lifetime or disabled TTL.
 *
 * @param now the current time in epoch seconds
 */
public record ExpireAction(Map<String, AttributeValue> key, long now) implements ItemAction {
  @Override
  public Precondition precondition() {
    return Precondition.NONE;
  }

  @Override
  public Effect evaluate(TableDefinition table, @Nullable StoredItem current, Deadline deadline) {
    boolean expired =
        table
            .setting(TimeToLive.SETTING)
            .filter(ttl -> ExpiryIndex.isExpired(ttl, current, now))
            .isPresent();
    return expired
        ? new Effect(Change.Kind.DELETE, null, null)
        : new Effect(Change.Kind.CHECK, current, null);
  }
}
