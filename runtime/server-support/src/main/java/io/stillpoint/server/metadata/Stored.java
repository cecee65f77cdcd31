package io.stillpoint.server.metadata;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.WriteId;
import java.nio.ByteBuffer;

/** A value as it was read from the metadata table. */
record Stored(Key key, WriteId writeId, Bytes value) {
  static Stored of(Key key, Entry entry) {
    Bytes value = entry.value();
    if (value.length() < EntryHeader.LENGTH) {
      throw Decoder.damaged();
    }
    return new Stored(key, entry.writeId(), value.slice(EntryHeader.LENGTH, value.length()));
  }

  /** Adds the header that the storage contract promises for every value in the space of items. */
  static Bytes toEntryValue(EntryKey key, Bytes value) {
    ByteBuffer buffer = ByteBuffer.allocate(EntryHeader.LENGTH + value.length());
    EntryHeader.of(value.length(), key.partition()).write(buffer);
    return Bytes.wrap(buffer.put(value.array()).array());
  }
}
