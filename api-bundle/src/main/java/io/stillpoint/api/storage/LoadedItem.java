package io.stillpoint.api.storage;

import java.util.Map;
import java.util.Objects;

/**
 * An item and the entries that it {@linkplain Change#owner owns}, for {@link
 * StorageEngine#loadItems}.
 *
 * @param derived the item's entry in each derived space that has one, by space number. All have the
 *     item's write ID
 */
public record LoadedItem(Entry item, Map<Integer, Entry> derived) {
  public LoadedItem {
    Objects.requireNonNull(item, "item");
    derived = Map.copyOf(derived);
  }
}
