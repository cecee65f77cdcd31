package io.stillpoint.engine.item.write;

import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.catalog.index.IndexEntries;
import io.stillpoint.engine.catalog.index.IndexKeys;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.model.StoredItem;
import io.stillpoint.protocol.validation.KeyValidation;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Creates or replaces an item. */
public record PutAction(StoredItem item, Precondition precondition) implements ItemAction {
  @Override
  public Map<String, AttributeValue> key() {
    return item.attributes();
  }

  @Override
  public void validate(TableDefinition table, Context context) {
    if (context == Context.BATCH) {
      KeyValidation.checkBatchItem(table.key(), item.attributes());
    } else {
      KeyValidation.checkItem(table.key(), item.attributes());
    }
    IndexKeys.check(table, item.attributes());
    if (IndexEntries.exceedsItemSizeLimit(table, item)) {
      throw ServiceException.validation("Item size has exceeded the maximum allowed size");
    }
    item.requireStorable();
    precondition.validate(table);
  }

  @Override
  public Effect evaluate(TableDefinition table, @Nullable StoredItem current, Deadline deadline) {
    return new Effect(Change.Kind.PUT, item, null);
  }

  @Override
  public boolean isBlind() {
    return !precondition.isPresent();
  }
}
