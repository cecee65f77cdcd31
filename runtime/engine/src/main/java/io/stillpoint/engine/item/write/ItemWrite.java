package io.stillpoint.engine.item.write;

import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.protocol.error.ServiceException;

/**
 * An action that has been validated against one revision of its table.
 *
 * @param key the item's encoded primary key
 * @param wantsOld whether the caller needs the old image even if the write is blind
 * @param isBlind whether the write can be committed without reading the item first
 */
record ItemWrite(
    TableHandle table, EntryKey key, ItemAction action, boolean wantsOld, boolean isBlind) {
  static ItemWrite validated(
      TableHandle table, ItemAction action, ItemAction.Context context, boolean wantsOld) {
    requireWritable(table);
    action.validate(table.definition(), context);
    return new ItemWrite(
        table,
        ItemEntry.key(table.definition().key(), action.key()),
        action,
        wantsOld,
        action.isBlind() && !WriteContributors.needOldImage(table.definition()));
  }

  /**
   * Rejects a migration's copy. A validation error makes the caller check for a newer definition.
   */
  static void requireWritable(TableHandle table) {
    if (table.definition().isMigrating()) {
      throw ServiceException.validation(
          "Table '"
              + table.definition().name()
              + "' is read-only until its migration is finished. Write to the source, or run migration:finish in the server's shell.");
    }
  }

  ItemWrite readingFirst() {
    return new ItemWrite(table, key, action, wantsOld, /* isBlind= */ false);
  }

  ReadKey address() {
    return new ReadKey(table.id(), Spaces.ITEMS, key);
  }
}
