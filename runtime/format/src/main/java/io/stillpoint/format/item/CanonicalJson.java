package io.stillpoint.format.item;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.format.item.CanonicalReader.Member;
import java.nio.BufferOverflowException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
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
    CanonicalReader reader = new CanonicalReader(item.array());
    Map<String, AttributeValue> found = new HashMap<>();
    find(reader, names).forEach(member -> found.put(member.name(), reader.valueOf(member)));
    return found;
  }

  /**
   * Returns an item with only the named attributes, which are copied as bytes.
   *
   * @throws IllegalArgumentException if the input is malformed outside the attributes' values
   */
  public static Bytes select(Bytes item, Set<String> names) {
    BytesBuilder out = new BytesBuilder().append('{');
    for (Member member : find(new CanonicalReader(item.array()), names)) {
      copy(item, member, out);
    }
    return out.append('}').toBytes();
  }

  /**
   * Returns an item in which some attributes are replaced. The others are copied as bytes.
   *
   * @param removed names to leave out, unless {@code added} has them
   * @throws BufferOverflowException if the result would be longer than {@code maxBytes}
   * @throws IllegalArgumentException as for {@link #select} and {@link #encode(Map)}
   */
  public static Bytes replace(
      Bytes item, Set<String> removed, Map<String, AttributeValue> added, int maxBytes) {
    BytesBuilder out = new BytesBuilder(Math.min(item.length() + 64, maxBytes), maxBytes);
    out.append('{');
    NavigableMap<String, AttributeValue> pending = new TreeMap<>(Strings.UTF8_ORDER);
    pending.putAll(added);
    CanonicalReader reader = new CanonicalReader(item.array());
    for (Member member = reader.nextMember(); member != null; member = reader.nextMember()) {
      if (!removed.contains(member.name()) && !added.containsKey(member.name())) {
        drain(pending.headMap(member.name()), out);
        copy(item, member, out);
      }
    }
    drain(pending, out);
    return out.append('}').toBytes();
  }

  /** Returns the named members in the item's order, and reads no further than the last. */
  private static List<Member> find(CanonicalReader reader, Set<String> names) {
    List<Member> found = new ArrayList<>();
    while (found.size() < names.size()) {
      Member member = reader.nextMember();
      if (member == null) {
        break;
      }
      if (names.contains(member.name())) {
        found.add(member);
      }
    }
    return found;
  }

  private static void copy(Bytes item, Member member, BytesBuilder out) {
    separate(out).append(item.array(), member.start(), member.end() - member.start());
  }

  /** Moves attributes from a sorted map to the output. */
  private static void drain(Map<String, AttributeValue> attributes, BytesBuilder out) {
    attributes.forEach((name, value) -> {
      appendString(separate(out), name);
      append(out.append(':'), value);
    });
    attributes.clear();
  }

  /** Appends a comma, unless the buffer holds only an item's opening brace. */
  private static BytesBuilder separate(BytesBuilder out) {
    return out.length() > 1 ? out.append(',') : out;
  }

  /** Passes each attribute's name, and the length of its value's JSON in bytes, to a visitor. */
  public static void forEachMember(Bytes item, ObjIntConsumer<String> visitor) {
    CanonicalReader reader = new CanonicalReader(item.array());
    for (Member member = reader.nextMember(); member != null; member = reader.nextMember()) {
      visitor.accept(member.name(), member.end() - member.valueStart());
    }
  }
}
