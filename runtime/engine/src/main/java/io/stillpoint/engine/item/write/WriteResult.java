package io.stillpoint.engine.item.write;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.model.ReturnValues;
import io.stillpoint.protocol.model.StoredItem;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of a write to one item.
 *
 * @param key the item's encoded primary key
 * @param oldImage the item before the write; null if it did not exist, or if the write was blind
 *     and the caller did not request it
 */
public record WriteResult(
    TableHandle table, EntryKey key, @Nullable StoredItem oldImage, Effect effect) {
  /** Returns the item after the write, or null if it does not exist. */
  public @Nullable StoredItem newImage() {
    return effect.newImage();
  }

  WriteResult withoutOldImage() {
    return new WriteResult(table, key, null, effect);
  }

  /** Returns the attributes that the client asked for, or null if there are none. */
  public @Nullable StoredItem returned(ReturnValues requested) {
    return switch (requested) {
      case NONE -> null;
      case ALL_OLD -> oldImage;
      case ALL_NEW -> newImage();
      case UPDATED_OLD -> nullIfEmpty(requireNonNull(effect.update()).updatedOld());
      case UPDATED_NEW -> nullIfEmpty(requireNonNull(effect.update()).updatedNew());
    };
  }

  private static @Nullable StoredItem nullIfEmpty(Map<String, AttributeValue> attributes) {
    return attributes.isEmpty() ? null : StoredItem.of(attributes);
  }
}
