package io.stillpoint.format.entry;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.key.KeyCodec;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.KeySchema;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;

/** Encodes items as entries. A value is an {@link EntryHeader} followed by canonical JSON. */
public final class ItemEntry {
  private ItemEntry() {}

  /** Encodes the primary key of an item or key map, which must contain valid key attributes. */
  public static EntryKey key(KeySchema schema, Map<String, AttributeValue> item) {
    KeyAttribute range = schema.range();
    return new EntryKey(
        encode(schema.hash(), item), range == null ? Bytes.EMPTY : encode(range, item));
  }

  private static Bytes encode(KeyAttribute attribute, Map<String, AttributeValue> item) {
    return KeyCodec.encode(Objects.requireNonNull(item.get(attribute.name()), attribute.name()));
  }

  /**
   * Encodes the value to store for an item.
   *
   * @param size the item's DynamoDB size in bytes
   * @param json the item in canonical JSON
   */
  public static Bytes value(EntryKey key, int size, Bytes json) {
    ByteBuffer value = ByteBuffer.allocate(EntryHeader.LENGTH + json.length());
    EntryHeader.of(size, key.partition()).write(value);
    return Bytes.wrap(value.put(json.array()).array());
  }

  /** Decodes a primary key to its attributes. */
  public static Map<String, AttributeValue> keyAttributes(KeySchema schema, EntryKey key) {
    AttributeValue hash = KeyCodec.decode(schema.hash().type(), key.partition());
    KeyAttribute range = schema.range();
    return range != null
        ? Map.of(
            schema.hash().name(), hash, range.name(), KeyCodec.decode(range.type(), key.sort()))
        : Map.of(schema.hash().name(), hash);
  }

  /** Returns a view of a stored value's JSON, which the caller must not modify. */
  public static ByteBuffer json(Bytes value) {
    return ByteBuffer.wrap(value.array(), EntryHeader.LENGTH, value.length() - EntryHeader.LENGTH);
  }

  /** Returns a copy of a stored value's JSON. */
  public static Bytes jsonBytes(Bytes value) {
    return Bytes.wrap(Arrays.copyOfRange(value.array(), EntryHeader.LENGTH, value.length()));
  }
}
