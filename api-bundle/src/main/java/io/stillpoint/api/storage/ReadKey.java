package io.stillpoint.api.storage;

import java.util.Objects;

/** The full address of an entry within an instance. */
public record ReadKey(TableId table, int space, EntryKey key) {
  public ReadKey {
    Objects.requireNonNull(table, "table");
    Objects.requireNonNull(key, "key");
  }
}
