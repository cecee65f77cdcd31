package io.stillpoint.engine.item;

import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.index.IndexEntries;
import io.stillpoint.engine.index.IndexKeys;
import io.stillpoint.engine.validation.KeyValidation;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.ItemSize;
import io.stillpoint.format.table.TableDefinition;
import java.util.Map;

/**
 * What can be said of a write only once its table is known. Every method throws the service's
 * ValidationException.
 */
public final class ItemChecks {
  private ItemChecks() {}

  /** An item to be put: its keys, the attributes that are keys of indexes, and its size. */
  public static void item(TableDefinition table, StoredItem item) {
    KeyValidation.checkItem(table.key(), item.attributes());
    indexed(table, item);
  }

  /** The same for an item of a BatchWriteItem, whose keys are refused in other words. */
  public static void batchItem(TableDefinition table, StoredItem item) {
    KeyValidation.checkBatchItem(table.key(), item.attributes());
    indexed(table, item);
  }

  private static void indexed(TableDefinition table, StoredItem item) {
    IndexKeys.check(table, item.attributes());
    size(table, item, "Item size has exceeded the maximum allowed size");
  }

  /**
   * An item and its entries in local indexes are at most 400 KB together.
   *
   * @param refusal what the service says otherwise
   */
  public static void size(TableDefinition table, StoredItem item, String refusal) {
    // Hardly any item needs a look at what its indexes show.
    if (item.size() * (1L + table.indexes().size()) > ItemSize.MAX_ITEM_SIZE
        && item.size() + IndexEntries.localSize(table, item.attributes(), item.size())
            > ItemSize.MAX_ITEM_SIZE) {
      throw ServiceException.validation(refusal);
    }
  }

  /** A Key parameter. */
  public static void key(TableDefinition table, Map<String, AttributeValue> key) {
    KeyValidation.checkKey(table.key(), key);
  }

  /** A condition must not look inside key attributes. */
  public static void condition(TableDefinition table, Check check) {
    if (check.isPresent()) {
      RequestExpressions.requireScalarKeys(table, check.condition().attributes());
    }
  }
}
