package io.stillpoint.api.coordination;

import io.stillpoint.api.bytes.Bytes;
import java.util.Objects;

/**
 * A row of the {@link VersionedKeyValueStore}.
 *
 * @param collection a namespace such as {@code table}
 * @param key unique within the collection
 * @param revision never reused for this key, even after the row is deleted and recreated
 */
public record VersionedRow(String collection, String key, long revision, Bytes value) {
  public VersionedRow {
    Objects.requireNonNull(collection, "collection");
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(value, "value");
  }
}
