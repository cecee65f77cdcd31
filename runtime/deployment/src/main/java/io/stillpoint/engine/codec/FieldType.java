package io.stillpoint.engine.codec;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.UnsupportedFormatException;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * How the values of one Java type are stored in a field. Values are never null, and decoded
 * collections are unmodifiable. Immutable and thread-safe.
 *
 * @param <V> the Java type
 */
public final class FieldType<V> {
  public static final FieldType<String> TEXT =
      stored(AttributeValue.S.class, "a string", AttributeValue.S::value, AttributeValue::s);

  public static final FieldType<Boolean> BOOLEAN =
      stored(
          AttributeValue.Bool.class, "a boolean", AttributeValue.Bool::value, AttributeValue::bool);

  private static final FieldType<BigDecimal> NUMBER =
      stored(AttributeValue.N.class, "a number", AttributeValue.N::value, AttributeValue.N::new);

  public static final FieldType<Long> LONG =
      NUMBER.as("a 64-bit integer", BigDecimal::longValueExact, BigDecimal::valueOf);

  public static final FieldType<Integer> INT =
      LONG.as("a 32-bit integer", Math::toIntExact, Integer::longValue);

  /** A floating-point number as a string, because its range exceeds that of a stored number. */
  public static final FieldType<Double> DOUBLE =
      TEXT.as("a number", Double::valueOf, String::valueOf);

  /** Bytes as a string in Base64. */
  public static final FieldType<Bytes> BINARY =
      TEXT.as(
          "Base64",
          text -> Bytes.wrap(Base64.getDecoder().decode(text)),
          bytes -> Base64.getEncoder().encodeToString(bytes.array()));

  /** Bytes as a string of hexadecimal digits. */
  public static final FieldType<Bytes> HEX =
      TEXT.as("hexadecimal", text -> Bytes.wrap(HexFormat.of().parseHex(text)), Bytes::hex);

  /** A time as a string in ISO 8601 format. */
  public static final FieldType<Instant> ISO_TIME =
      TEXT.as("a time", Instant::parse, Instant::toString);

  /** A time as the number of milliseconds since the Unix epoch. Finer digits are lost. */
  public static final FieldType<Instant> EPOCH_MILLIS =
      LONG.as("a time", Instant::ofEpochMilli, Instant::toEpochMilli);

  public static final FieldType<TableId> TABLE_ID =
      TEXT.as("a table ID", TableId::of, TableId::toString);

  /** A joined key in hexadecimal. */
  public static final FieldType<EntryKey> HEX_KEY =
      HEX.as("a key", EntryKey::split, EntryKey::joined);

  /** A table document as a string. */
  public static final FieldType<TableDefinition> TABLE_DEFINITION =
      new FieldType<>(
          FieldType::decodeTable, table -> TEXT.encode(TableDocument.encode(table).utf8()));

  private final Function<AttributeValue, V> decoder;
  private final Function<V, AttributeValue> encoder;

  private FieldType(Function<AttributeValue, V> decoder, Function<V, AttributeValue> encoder) {
    this.decoder = decoder;
    this.encoder = encoder;
  }

  private static <A extends AttributeValue, V> FieldType<V> stored(
      Class<A> type, String expected, Function<A, V> decoder, Function<V, AttributeValue> encoder) {
    return new FieldType<>(
        value -> {
          if (!type.isInstance(value)) {
            throw new InvalidFieldException("is not " + expected);
          }
          return decoder.apply(type.cast(value));
        },
        encoder);
  }

  /**
   * Derives a type whose values are stored as values of this one.
   *
   * @param expected completes the error "the field 'x' is not ...", such as "a time"
   * @param parse may reject a value with an {@code IllegalArgumentException}, {@code
   *     ArithmeticException}, {@code DateTimeException} or {@code IndexOutOfBoundsException}. That
   *     exception is dropped, because its message usually repeats the value
   */
  public <W> FieldType<W> as(String expected, Function<V, W> parse, Function<W, V> format) {
    return new FieldType<>(
        stored -> {
          V value = decoder.apply(stored);
          try {
            return parse.apply(value);
          } catch (IllegalArgumentException
              | ArithmeticException
              | DateTimeException
              | IndexOutOfBoundsException e) {
            throw new InvalidFieldException("is not " + expected);
          }
        },
        value -> encode(format.apply(value)));
  }

  /** Decodes a table document. An error keeps the document's own reason. */
  private static TableDefinition decodeTable(AttributeValue stored) {
    Bytes document = Bytes.utf8(TEXT.decoder.apply(stored));
    try {
      return TableDocument.decode(document);
    } catch (UnsupportedFormatException e) {
      throw e;
    } catch (IllegalArgumentException | ArithmeticException e) {
      throw new InvalidFieldException("is not a usable table definition: " + e.getMessage());
    }
  }

  /** Stores the name of a constant. Renaming one therefore changes the stored format. */
  public static <E extends Enum<E>> FieldType<E> enumOf(Class<E> type) {
    return TEXT.as("a value that this version knows", name -> Enum.valueOf(type, name), Enum::name);
  }

  /** Stores a record as a nested object. */
  public static <V> FieldType<V> objectOf(Layout<V> layout) {
    return stored(
        AttributeValue.M.class,
        "an object",
        object -> FieldReader.read(layout, object.values()::get),
        record -> new AttributeValue.M(FieldWriter.write(layout, record)));
  }

  /** Stores a record as a nested object, in the form of {@link RecordCodec#checksummed}. */
  public static <V> FieldType<V> checksummed(int format, Layout<V> layout) {
    FieldType<Envelope> envelope = objectOf(Envelope.layout(format));
    return new FieldType<>(
        stored -> envelope.decoder.apply(stored).unwrap(layout),
        record -> envelope.encode(Envelope.wrap(layout, record)));
  }

  public static <V> FieldType<List<V>> listOf(FieldType<V> element) {
    return stored(
        AttributeValue.L.class,
        "a list",
        list -> {
          List<V> values = new ArrayList<>();
          for (AttributeValue stored : list.values()) {
            values.add(element.decodeAt(Integer.toString(values.size()), stored));
          }
          return Collections.unmodifiableList(values);
        },
        values -> new AttributeValue.L(values.stream().map(element::encode).toList()));
  }

  /** Stores a set as a sorted list, so that equal sets have equal bytes. */
  public static <V extends Comparable<V>> FieldType<Set<V>> setOf(FieldType<V> element) {
    return listOf(element).as("a set", Set::copyOf, set -> set.stream().sorted().toList());
  }

  /**
   * Stores a map as an object with sorted names, so that equal maps have equal bytes. Errors show
   * the names.
   */
  public static <V> FieldType<Map<String, V>> mapOf(FieldType<V> value) {
    return stored(
        AttributeValue.M.class,
        "an object",
        object -> {
          Map<String, V> map = new LinkedHashMap<>();
          object.values().forEach((name, stored) -> map.put(name, value.decodeAt(name, stored)));
          return Collections.unmodifiableMap(map);
        },
        map -> {
          Map<String, AttributeValue> object = new TreeMap<>();
          map.forEach((name, each) -> object.put(name, value.encode(each)));
          return new AttributeValue.M(object);
        });
  }

  AttributeValue encode(V value) {
    return encoder.apply(value);
  }

  /** Decodes the value with the given name or index in its parent. */
  V decodeAt(String name, AttributeValue stored) {
    try {
      return decoder.apply(stored);
    } catch (InvalidFieldException e) {
      throw e.within(name);
    }
  }
}
