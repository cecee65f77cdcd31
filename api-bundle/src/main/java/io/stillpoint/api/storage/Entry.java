package io.stillpoint.api.storage;

import io.stillpoint.api.bytes.Bytes;
import java.util.Objects;

/**
 * A key and value stored in a space.
 *
 * @param writeId the ID of the last write, which serves as the entry's version
 * @param value opaque apart from the {@link EntryHeader}; a range read may truncate it according to
 *     {@link Fetch}
 */
public record Entry(EntryKey key, WriteId writeId, Bytes value) {
  public Entry {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(writeId, "writeId");
    Objects.requireNonNull(value, "value");
  }
}
