package io.stillpoint.engine.item.write;

import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.protocol.model.StoredItem;
import org.jspecify.annotations.Nullable;

/**
 * The overall effect of a batch's writes on one item.
 *
 * @param oldImage the item before the first write; null if it did not exist or that write is blind
 * @param newImage the item after the last write, or null if it does not exist then
 * @param kind the change to the item's entry; CHECK if no write changes it
 * @param removed whether any of the writes deleted an existing item
 */
record NetChange(
    TableHandle table,
    EntryKey key,
    @Nullable StoredItem oldImage,
    @Nullable StoredItem newImage,
    Change.Kind kind,
    boolean removed) {
  /** Returns the state before any write. */
  static NetChange none(TableHandle table, EntryKey key, @Nullable StoredItem stored) {
    return new NetChange(table, key, stored, stored, Change.Kind.CHECK, false);
  }

  /** Returns the state after one more write. */
  NetChange then(Effect effect) {
    if (effect.kind() == Change.Kind.CHECK) {
      return this;
    }
    boolean removes = newImage != null && effect.newImage() == null;
    return new NetChange(
        table, key, oldImage, effect.newImage(), effect.kind(), removed || removes);
  }
}
