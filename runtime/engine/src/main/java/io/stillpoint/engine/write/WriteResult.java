package io.stillpoint.engine.write;

import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.model.StoredItem;

/**
 * The result of a write to one item.
 *
 * @param key the item's encoded primary key
 * @param oldImage the item before the write; null if it did not exist, or if the write was blind
 *     and the caller did not request it
 */
public record WriteResult(TableHandle table, EntryKey key, StoredItem oldImage, Effect effect) {
  /** Returns the item after the write, or null if it does not exist. */
  public StoredItem newImage() {
    return effect.newImage();
  }
}
