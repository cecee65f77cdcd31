package io.stillpoint.protocol.model;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import io.stillpoint.format.item.ItemSize;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.UpdateProgram;
import java.nio.BufferOverflowException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An item that converts lazily between attributes, canonical JSON and its stored form, so that most
 * reads never parse it. Not thread-safe.
 */
public final class StoredItem {
  /**
   * The longest JSON of an item that can be written, on which the memory limits and the backup
   * format rely. Only tens of thousands of numbers like 1E125 exceed it within the item size limit.
   */
  public static final int MAX_JSON_BYTES = 4_000_000;

  /** The most JSON per byte of size: in a set, a number of two bytes can have 132 characters. */
  private static final int MAX_EXPANSION = 70;

  /** Some names, and those of the attributes that exist. Never modified. */
  private record Part(Set<String> names, Map<String, AttributeValue> attributes) {}

  private final long size;
  private @Nullable Map<String, AttributeValue> attributes;

  /** The attributes decoded last. A write asks for its index keys several times. */
  private @Nullable Part part;

  private @Nullable Bytes json;
  private @Nullable Bytes entryValue;

  private StoredItem(long size) {
    this.size = size;
  }

  /** Wraps attributes, which the caller must not modify afterward. */
  public static StoredItem of(Map<String, AttributeValue> attributes) {
    StoredItem item = new StoredItem(ItemSize.of(attributes));
    item.attributes = attributes;
    return item;
  }

  /** Wraps attributes together with their canonical JSON. */
  public static StoredItem of(Map<String, AttributeValue> attributes, Bytes json) {
    StoredItem item = of(attributes);
    item.json = json;
    return item;
  }

  /** Like {@link #of(Entry)}, but returns null for a null entry. */
  public static @Nullable StoredItem ofNullable(@Nullable Entry entry) {
    return entry == null ? null : of(entry);
  }

  /** Wraps an entry of the items space without parsing it. */
  public static StoredItem of(Entry entry) {
    StoredItem item = new StoredItem(EntryHeader.read(entry.value()).size());
    item.entryValue = entry.value();
    return item;
  }

  /** Wraps canonical JSON whose DynamoDB size in bytes is already known. */
  public static StoredItem of(long size, Bytes json) {
    StoredItem item = new StoredItem(size);
    item.json = json;
    return item;
  }

  /** Returns the DynamoDB size in bytes. */
  public long size() {
    return size;
  }

  /** Decodes the whole item. Prefer {@link #attributes(Set)}, which is many times faster. */
  public Map<String, AttributeValue> attributes() {
    if (attributes == null) {
      attributes = CanonicalJson.decodeItem(json());
    }
    return attributes;
  }

  /** Returns the named top-level attributes that exist, without parsing the others. */
  public Map<String, AttributeValue> attributes(Set<String> names) {
    Map<String, AttributeValue> known = attributes == null ? decodeAtLeast(names) : attributes;
    Map<String, AttributeValue> named = new HashMap<>();
    for (String name : names) {
      named.computeIfAbsent(name, known::get);
    }
    return named;
  }

  private Map<String, AttributeValue> decodeAtLeast(Set<String> names) {
    Part known = part;
    if (known == null || !known.names().containsAll(names)) {
      known = new Part(new HashSet<>(names), CanonicalJson.attributes(json(), names));
      part = known;
    }
    return known.attributes();
  }

  /** Returns one top-level attribute, or null if it is absent, without parsing the others. */
  public @Nullable AttributeValue attribute(String name) {
    return attributes == null ? CanonicalJson.attribute(json(), name) : attributes.get(name);
  }

  /** Returns the item as canonical JSON. */
  public Bytes json() {
    if (json == null) {
      json =
          entryValue != null
              ? ItemEntry.jsonBytes(entryValue)
              : CanonicalJson.encode(requireNonNull(attributes));
    }
    return json;
  }

  /** Throws a ValidationException if the item's JSON would exceed {@link #MAX_JSON_BYTES}. */
  public void requireStorable() {
    if (json == null && size * MAX_EXPANSION > MAX_JSON_BYTES) {
      try {
        json = CanonicalJson.encode(attributes(), MAX_JSON_BYTES);
      } catch (BufferOverflowException e) {
        throw notStorable();
      }
    }
  }

  private static ServiceException notStorable() {
    return ServiceException.validation(
        "The item takes more than 4 MB as JSON, in which numbers have no exponent. Store fewer"
            + " numbers of extreme magnitude in one item.");
  }

  /**
   * Returns an updated item, without decoding the attributes that stay.
   *
   * @param names the attributes to replace or remove
   * @param after the new values of some of those, which the caller must not modify afterward
   * @throws ServiceException VALIDATION if the item would be too large to store
   */
  public StoredItem replace(Set<String> names, Map<String, AttributeValue> after) {
    if (!names.containsAll(after.keySet())) {
      throw new IllegalArgumentException("an attribute is not among those to replace");
    }
    long newSize = size - ItemSize.of(attributes(names)) + ItemSize.of(after);
    if (newSize > ItemSize.MAX_ITEM_SIZE) {
      throw ServiceException.validation(UpdateProgram.TOO_LARGE);
    }
    try {
      StoredItem item = of(newSize, CanonicalJson.replace(json(), names, after, MAX_JSON_BYTES));
      item.part = new Part(new HashSet<>(names), after);
      return item;
    } catch (BufferOverflowException e) {
      throw notStorable();
    }
  }

  /** Returns the value to store in the items space under the item's key. */
  public Bytes entryValue(EntryKey key) {
    if (entryValue == null) {
      entryValue = ItemEntry.value(key, Math.toIntExact(size), json());
    }
    return entryValue;
  }
}
