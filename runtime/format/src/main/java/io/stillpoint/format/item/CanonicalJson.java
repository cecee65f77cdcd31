package io.stillpoint.format.item;

import io.stillpoint.api.bytes.Bytes;
import java.nio.BufferOverflowException;
import java.util.Map;
import java.util.Set;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes canonical DynamoDB JSON, the UTF-8 form in which items are stored, exported
 * and returned. Two items are equal exactly when their encodings are, so checksums can be computed
 * without parsing.
 *
 * <ul>
 *   <li>There is no whitespace. Attribute names and map keys are sorted by UTF-8 bytes.
 *   <li>Numbers have no exponent, plus sign or redundant zeros. Negative zero is {@code 0}.
 *   <li>Sets are sorted: strings by UTF-8 bytes, numbers by value, binary values as unsigned bytes.
 *   <li>Strings escape only quotes, backslashes and characters below U+0020. They use JSON's short
 *       escape where one exists, and lowercase hexadecimal otherwise.
 *   <li>Binary values use standard Base64 with padding.
 * </ul>
 *
 * <p>The decoder accepts only this form, except that object members may be in any order. Nesting is
 * limited to {@value #MAX_DEPTH} levels. All methods are thread-safe.
 */
public final class CanonicalJson {
  /**
   * The maximum nesting depth of lists and maps. It exceeds DynamoDB's limit of 32 so that every
   * accepted item stays readable, and is low enough to prevent stack overflow.
   */
  public static final int MAX_DEPTH = 64;

  private CanonicalJson() {}

  /**
   * Encodes an item.
   *
   * @throws IllegalArgumentException if a string has an unpaired surrogate, a set is empty or has
   *     duplicates, or nesting is too deep
   */
  public static Bytes encode(Map<String, AttributeValue> item) {
    BytesBuilder out = new BytesBuilder(512);
    append(out, item);
    return out.toBytes();
  }

  /**
   * Encodes an item, without allocating much more than {@code maxBytes}.
   *
   * @throws BufferOverflowException if the result would be longer
   * @throws IllegalArgumentException as for {@link #encode(Map)}
   */
  public static Bytes encode(Map<String, AttributeValue> item, int maxBytes) {
    BytesBuilder out = new BytesBuilder(Math.min(512, maxBytes), maxBytes);
    append(out, item);
    return out.toBytes();
  }

  /**
   * Encodes one value, such as {@code {"S":"text"}}.
   *
   * @throws IllegalArgumentException as for {@link #encode(Map)}
   */
  public static Bytes encode(AttributeValue value) {
    BytesBuilder out = new BytesBuilder(64);
    append(out, value);
    return out.toBytes();
  }

  /**
   * Appends an encoded item to a buffer.
   *
   * @throws IllegalArgumentException as for {@link #encode(Map)}, leaving partial output
   */
  public static void append(BytesBuilder out, Map<String, AttributeValue> item) {
    new CanonicalWriter(out).writeMembers(item, 0);
  }

  /**
   * Appends an encoded value to a buffer.
   *
   * @throws IllegalArgumentException as for {@link #encode(Map)}, leaving partial output
   */
  public static void append(BytesBuilder out, AttributeValue value) {
    new CanonicalWriter(out).writeValue(value, 0);
  }

  /**
   * Appends a quoted and escaped JSON string.
   *
   * @throws IllegalArgumentException if the text has an unpaired surrogate
   */
  public static void appendString(BytesBuilder out, String text) {
    new CanonicalWriter(out).writeString(text);
  }

  /**
   * Decodes an item. A container of thousands of values keeps referring to the JSON and decodes its
   * elements on each access, so that the result takes little more heap than the JSON.
   *
   * @return an unmodifiable map, in input order if the input is sorted
   * @throws IllegalArgumentException if the input is not canonical; the message gives the byte
   *     offset
   */
  public static Map<String, AttributeValue> decodeItem(Bytes json) {
    CanonicalReader reader = new CanonicalReader(json.array());
    Map<String, AttributeValue> item = reader.readMembers(0);
    reader.expectEnd();
    return item;
  }

  /**
   * Decodes one value.
   *
   * @throws IllegalArgumentException as for {@link #decodeItem}
   */
  public static AttributeValue decodeValue(Bytes json) {
    CanonicalReader reader = new CanonicalReader(json.array());
    AttributeValue value = reader.readValue(0);
    reader.expectEnd();
    return value;
  }

  /**
   * Decodes one attribute of an item, skipping the others without validating them.
   *
   * @return null if the item has no such attribute
   * @throws IllegalArgumentException if the input is malformed up to the end of that attribute
   */
  public static @Nullable AttributeValue attribute(Bytes item, String name) {
    return attributes(item, Set.of(name)).get(name);
  }

  /**
   * Like {@link #attribute}, but decodes several attributes in one pass. Absent ones are omitted.
   */
  public static Map<String, AttributeValue> attributes(Bytes item, Set<String> names) {
    return new CanonicalReader(item.array()).findMembers(names);
  }

  /**
   * Passes each attribute's name, and the length of its value's JSON in bytes, to a visitor. The
   * item must not be empty.
   */
  public static void forEachMember(Bytes item, ObjIntConsumer<String> visitor) {
    new CanonicalReader(item.array()).forEachMember(visitor);
  }
}
