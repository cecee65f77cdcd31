package io.stillpoint.api.storage;

import java.util.Objects;
import java.util.UUID;

/** Identifies a table. A table recreated under the same name has a different ID. */
public record TableId(UUID value) {
  public TableId {
    Objects.requireNonNull(value, "value");
  }

  public static TableId random() {
    return new TableId(UUID.randomUUID());
  }

  public static TableId of(String text) {
    return new TableId(UUID.fromString(text));
  }

  @Override
  public String toString() {
    return value.toString();
  }
}
