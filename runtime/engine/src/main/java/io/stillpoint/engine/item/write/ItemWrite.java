package io.stillpoint.engine.item.write;

import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.format.entry.ItemEntry;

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
    action.validate(table.definition(), context);
    return new ItemWrite(
        table,
        ItemEntry.key(table.definition().key(), action.key()),
        action,
        wantsOld,
        action.isBlind() && !WriteContributors.needOldImage(table.definition()));
  }

  ReadKey address() {
    return new ReadKey(table.id(), Spaces.ITEMS, key);
  }
}
