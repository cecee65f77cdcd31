package io.stillpoint.format.item;

import io.stillpoint.api.bytes.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A strict recursive-descent parser for {@link CanonicalJson}.
 *
 * <p>As objects, the tiny values of one legal item can take 20 MB. The parser therefore validates a
 * large container but keeps only the offsets of its elements, which it decodes again on access.
 */
final class CanonicalReader {
  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long EACH_BYTE = 0x0101010101010101L;

  /** The most names and values, at any depth, of a container that is decoded. Any vector fits. */
  private static final int MAX_DECODED_VALUES = 5_000;

  /** A longer name stays decoded, because each lookup in its map may compare it. */
  private static final int MAX_ENCODED_NAME_LENGTH = 256;

  private final byte[] in;
  private int position;
  private int valuesRead;

  CanonicalReader(byte[] in) {
    this(in, 0);
  }

  private CanonicalReader(byte[] in, int position) {
    this.in = in;
    this.position = position;
  }

  void expectEnd() {
    if (position != in.length) {
      throw syntaxError("trailing bytes");
    }
  }

  Map<String, AttributeValue> readMembers(int depth) {
    Elements<String> names = new Elements<>(CanonicalReader::readString);
    Elements<AttributeValue> values = new Elements<>(reader -> reader.readValue(depth));
    expect('{');
    if (!accept('}')) {
      do {
        names.read();
        expect(':');
        values.read();
      } while (accept(','));
      expect('}');
    }
    return values.isLarge() ? encodedMap(names, values) : decodedMap(names.decoded, values.decoded);
  }

  private Map<String, AttributeValue> decodedMap(List<String> names, List<AttributeValue> values) {
    Map<String, AttributeValue> members = new LinkedHashMap<>();
    for (int i = 0; i < names.size(); i++) {
      if (members.put(names.get(i), values.get(i)) != null) {
        throw syntaxError("duplicate name");
      }
    }
    return Collections.unmodifiableMap(members);
  }

  private EncodedMap encodedMap(Elements<String> names, Elements<AttributeValue> values) {
    List<String> unsorted = names.toList();
    int[] order =
        IntStream.range(0, unsorted.size())
            .boxed()
            .sorted(Comparator.comparing(unsorted::get, Strings.UTF8_ORDER))
            .mapToInt(Integer::intValue)
            .toArray();
    EncodedList<String> sorted = names.encodedInOrder(order);
    for (int i = 1; i < sorted.size(); i++) {
      if (sorted.get(i - 1).equals(sorted.get(i))) {
        throw syntaxError("duplicate name");
      }
    }
    return new EncodedMap(sorted, values.encodedInOrder(order));
  }

  /** Reads the elements of one container, and keeps them decoded only while it is small. */
  private final class Elements<T> {
    private final Function<CanonicalReader, T> decoder;
    private final int valuesBefore = valuesRead;
    private final List<T> decoded = new ArrayList<>();
    private int[] offsets = new int[8];
    private int count;

    /** Encoded containers and long names, by offset. An access need not scan them again. */
    private final Map<Integer, T> large = new HashMap<>();

    Elements(Function<CanonicalReader, T> decoder) {
      this.decoder = decoder;
    }

    T read() {
      int offset = position;
      int before = ++valuesRead;
      T element = decoder.apply(CanonicalReader.this);
      if (count == offsets.length) {
        offsets = Arrays.copyOf(offsets, 2 * count);
      }
      offsets[count++] = offset;
      if (isLargeSince(before)
          || (element instanceof String name && name.length() > MAX_ENCODED_NAME_LENGTH)) {
        large.put(offset, element);
      }
      if (isLarge()) {
        decoded.clear();
      } else {
        decoded.add(element);
      }
      return element;
    }

    boolean isLarge() {
      return isLargeSince(valuesBefore);
    }

    List<T> toList() {
      return isLarge() ? encoded(in, Arrays.copyOf(offsets, count), decoder, large) : decoded;
    }

    /** Returns the elements at the given indexes. */
    EncodedList<T> encodedInOrder(int[] order) {
      return encoded(in, Arrays.stream(order).map(i -> offsets[i]).toArray(), decoder, large);
    }
  }

  private boolean isLargeSince(int valuesBefore) {
    return valuesRead - valuesBefore > MAX_DECODED_VALUES;
  }

  private static <T> EncodedList<T> encoded(
      byte[] in, int[] offsets, Function<CanonicalReader, T> decoder, Map<Integer, T> large) {
    return new EncodedList<>(
        offsets,
        offset -> {
          T element = large.get(offset);
          return element == null ? decoder.apply(new CanonicalReader(in, offset)) : element;
        });
  }

  /**
   * One member of an item, whose value has not been validated. The offsets are those of its name,
   * of its value, and of the byte after it.
   */
  record Member(String name, int start, int valueStart, int end) {}

  /** Passes over the next member of the item that the input holds. Returns null at its end. */
  @Nullable Member nextMember() {
    boolean first = position == 0;
    if (first) {
      expect('{');
    }
    if (accept('}')) {
      return null;
    }
    if (!first) {
      expect(',');
    }
    int start = position;
    String name = readString();
    expect(':');
    int valueStart = position;
    skipObject();
    return new Member(name, start, valueStart, position);
  }

  AttributeValue valueOf(Member member) {
    return new CanonicalReader(in, member.valueStart()).readValue(0);
  }

  /** Skips one object by counting the braces outside strings. */
  private void skipObject() {
    expect('{');
    int open = 1;
    // 1 inside a string, and otherwise 0.
    long inString = 0;
    while (open > 0) {
      if (position <= in.length - Long.BYTES) {
        long word = (long) WORDS.get(in, position);
        // The product's bytes count the quotes so far. An odd count is inside a string.
        long quoted = (matches(word, '"') + inString) * EACH_BYTE;
        int closed = Long.bitCount(matches(word, '}') & ~quoted);
        if (closed < open && matches(word, '\\') == 0) {
          open += Long.bitCount(matches(word, '{') & ~quoted) - closed;
          inString = (quoted >>> 56) & 1;
          position += Long.BYTES;
          continue;
        }
      }
      // The object may end within these eight bytes, or they have an escape.
      for (int end = position + Long.BYTES; open > 0 && position < end; ) {
        if (position >= in.length) {
          throw syntaxError("unexpected end of input");
        }
        switch (in[position++]) {
          case '{' -> open += inString == 0 ? 1 : 0;
          case '}' -> open -= inString == 0 ? 1 : 0;
          case '"' -> inString ^= 1;
          case '\\' -> position++;
          default -> {
            // Other bytes do not affect where the object ends.
          }
        }
      }
    }
  }

  /** Returns a word that has 1 in each byte that equals the character, and 0 in the others. */
  private static long matches(long word, char c) {
    long difference = word ^ (EACH_BYTE * c);
    long lowBits = EACH_BYTE * 0x7F;
    // The sum carries into a byte's high bit unless its other bits are zero.
    return ~(((difference & lowBits) + lowBits) | difference | lowBits) >>> 7;
  }

  /**
   * Advances eight bytes at a time to the first quote, backslash, control character or non-ASCII
   * byte. May stop earlier near the end of the input.
   */
  private void skipPlainText() {
    int at = position;
    for (; at <= in.length - Long.BYTES; at += Long.BYTES) {
      long word = (long) WORDS.get(in, at);
      // A subtraction sets the high bit of a byte that was too small. Its borrow affects only later
      // bytes.
      long quotes = (word ^ (EACH_BYTE * '"')) - EACH_BYTE;
      long backslashes = (word ^ (EACH_BYTE * '\\')) - EACH_BYTE;
      long controls = word - EACH_BYTE * ' ';
      long special = (word | quotes | backslashes | controls) & (EACH_BYTE << 7);
      if (special != 0) {
        at += Long.numberOfTrailingZeros(special) / Byte.SIZE;
        break;
      }
    }
    position = at;
  }

  AttributeValue readValue(int depth) {
    expect('{');
    expect('"');
    int start = position;
    while (position < in.length && in[position] != '"') {
      position++;
    }
    String type = new String(in, start, position - start, StandardCharsets.ISO_8859_1);
    expect('"');
    expect(':');
    AttributeValue value =
        switch (type) {
          case "S" -> new AttributeValue.S(readString());
          case "N" -> new AttributeValue.N(readNumber());
          case "B" -> new AttributeValue.B(readBinary());
          case "BOOL" -> new AttributeValue.Bool(readBoolean());
          case "NULL" -> {
            if (!readBoolean()) {
              throw syntaxError("NULL must be true");
            }
            yield AttributeValue.Null.INSTANCE;
          }
          case "M" -> new AttributeValue.M(readMembers(descend(depth)));
          case "L" -> readList(descend(depth));
          case "SS" ->
              new AttributeValue.SS(readSet(CanonicalReader::readString, Strings.UTF8_ORDER));
          case "NS" ->
              new AttributeValue.NS(
                  readSet(CanonicalReader::readNumber, Comparator.naturalOrder()));
          case "BS" ->
              new AttributeValue.BS(
                  readSet(CanonicalReader::readBinary, Comparator.naturalOrder()));
          default -> throw syntaxError("unknown attribute type");
        };
    expect('}');
    return value;
  }

  private AttributeValue readList(int depth) {
    Elements<AttributeValue> elements = new Elements<>(reader -> reader.readValue(depth));
    expect('[');
    if (!accept(']')) {
      do {
        elements.read();
      } while (accept(','));
      expect(']');
    }
    return new AttributeValue.L(elements.toList());
  }

  private <T> List<T> readSet(Function<CanonicalReader, T> decoder, Comparator<T> order) {
    Elements<T> elements = new Elements<>(decoder);
    expect('[');
    T last = null;
    do {
      T next = elements.read();
      if (last != null && order.compare(last, next) >= 0) {
        throw syntaxError("unsorted or duplicate set element");
      }
      last = next;
    } while (accept(','));
    expect(']');
    return elements.toList();
  }

  private int descend(int depth) {
    if (depth == CanonicalJson.MAX_DEPTH) {
      throw syntaxError("more than " + CanonicalJson.MAX_DEPTH + " levels");
    }
    return depth + 1;
  }

  private boolean readBoolean() {
    if (accept('t')) {
      expect('r');
      expect('u');
      expect('e');
      return true;
    }
    expect('f');
    expect('a');
    expect('l');
    expect('s');
    expect('e');
    return false;
  }

  private BigDecimal readNumber() {
    String text = readAscii();
    BigDecimal number;
    try {
      number = Numbers.parse(text);
    } catch (NumberFormatException | NumberRangeException e) {
      throw syntaxError("invalid number");
    }
    if (!Numbers.format(number).equals(text)) {
      throw syntaxError("non-canonical number");
    }
    return number;
  }

  private Bytes readBinary() {
    String text = readAscii();
    byte[] bytes;
    try {
      bytes = Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw syntaxError("invalid Base64");
    }
    // The JDK decoder accepts missing padding and stray bits in the last group; reject both.
    int lastGroup = Math.max(0, (bytes.length - 1) / 3);
    String end =
        Base64.getEncoder().encodeToString(Arrays.copyOfRange(bytes, lastGroup * 3, bytes.length));
    if (text.length() != (bytes.length + 2) / 3 * 4 || !text.endsWith(end)) {
      throw syntaxError("non-canonical Base64");
    }
    return Bytes.wrap(bytes);
  }

  /** Reads a quoted string of printable ASCII without escapes. */
  private String readAscii() {
    expect('"');
    int start = position;
    while (position < in.length
        && in[position] > 0x20
        && in[position] != '"'
        && in[position] != '\\') {
      position++;
    }
    String text = new String(in, start, position - start, StandardCharsets.ISO_8859_1);
    expect('"');
    return text;
  }

  private String readString() {
    expect('"');
    int start = position;
    boolean ascii = true;
    skipPlainText();
    while (position < in.length) {
      byte b = in[position];
      if (b == '"') {
        String text = decodeText(start, position, ascii);
        position++;
        return text;
      }
      if (b == '\\') {
        return readEscapedString(start);
      }
      if (b >= 0 && b < 0x20) {
        throw syntaxError("unescaped control character");
      }
      ascii &= b >= 0;
      position++;
    }
    throw syntaxError("unterminated string");
  }

  /** Finishes a string that starts at {@code from}. The current position is at its first escape. */
  private String readEscapedString(int from) {
    StringBuilder text = new StringBuilder();
    int start = from;
    while (position < in.length) {
      byte b = in[position];
      if (b == '"' || b == '\\') {
        text.append(decodeText(start, position, false));
        position++;
        if (b == '"') {
          return text.toString();
        }
        text.append(readEscape());
        start = position;
      } else if (b >= 0 && b < 0x20) {
        throw syntaxError("unescaped control character");
      } else {
        position++;
      }
    }
    throw syntaxError("unterminated string");
  }

  private char readEscape() {
    int code = position < in.length ? in[position++] : -1;
    return switch (code) {
      case '"', '\\' -> (char) code;
      case 'b' -> '\b';
      case 't' -> '\t';
      case 'n' -> '\n';
      case 'f' -> '\f';
      case 'r' -> '\r';
      case 'u' -> readUnicodeEscape();
      default -> throw syntaxError("unknown escape");
    };
  }

  private char readUnicodeEscape() {
    expect('0');
    expect('0');
    int c = (readHexDigit() << 4) | readHexDigit();
    if (c >= 0x20 || c == '\b' || c == '\t' || c == '\n' || c == '\f' || c == '\r') {
      throw syntaxError("non-canonical escape");
    }
    return (char) c;
  }

  private int readHexDigit() {
    int c = position < in.length ? in[position++] : -1;
    if (c >= '0' && c <= '9') {
      return c - '0';
    }
    if (c >= 'a' && c <= 'f') {
      return c - 'a' + 10;
    }
    throw syntaxError("expected a lowercase hexadecimal digit");
  }

  private String decodeText(int from, int to, boolean ascii) {
    if (ascii) {
      return new String(in, from, to - from, StandardCharsets.ISO_8859_1);
    }
    String text = new String(in, from, to - from, StandardCharsets.UTF_8);
    // The String constructor replaces malformed bytes with U+FFFD, so the slower strict decoder is
    // needed only if that character appears.
    if (text.indexOf('\uFFFD') >= 0) {
      try {
        StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(in, from, to - from));
      } catch (CharacterCodingException e) {
        throw syntaxError("malformed UTF-8");
      }
    }
    return text;
  }

  private boolean accept(char c) {
    if (position < in.length && in[position] == c) {
      position++;
      return true;
    }
    return false;
  }

  private void expect(char c) {
    if (position >= in.length || in[position] != c) {
      throw syntaxError("expected " + c);
    }
    position++;
  }

  private IllegalArgumentException syntaxError(String problem) {
    return new IllegalArgumentException("canonical JSON: " + problem + " at byte " + position);
  }
}
