package io.stillpoint.engine.codec;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import io.stillpoint.protocol.error.Throwables;
import java.util.Iterator;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Encodes and decodes one kind of stored record, whose fields a {@link Layout} declares.
 *
 * <p>A new kind of record uses {@link #json}, or {@link #checksummed} for a file. An existing kind
 * keeps its syntax, because servers of two versions read each other's records during an upgrade.
 * The exception is a migration's checkpoint: its format 2 replaced the flat fields with nested
 * objects. {@code CheckpointFormat} still reads format 1, but earlier builds cannot read format 2.
 *
 * <p>Each factory takes the name of the kind for error messages, such as "swap record".
 *
 * <p>Immutable, thread-safe and cheap to create. Nothing is null.
 */
public final class RecordCodec<T> {
  private final String kind;
  private final Function<T, Bytes> encoder;
  private final Function<Bytes, T> decoder;

  private RecordCodec(String kind, Function<T, Bytes> encoder, Function<Bytes, T> decoder) {
    this.kind = kind;
    this.encoder = encoder;
    this.decoder = decoder;
  }

  /** Stores a record as a JSON object, with its members in the order of the layout. */
  public static <T> RecordCodec<T> json(String kind, Layout<T> layout) {
    return new RecordCodec<>(
        kind,
        record -> PlainJson.encode(FieldWriter.write(layout, record)),
        stored -> FieldReader.read(layout, PlainJson.decode(stored)::get));
  }

  /**
   * Stores a record as a JSON object with {@code format}, {@code sha256} and {@code content}. The
   * content is the record's own JSON, as a string.
   */
  public static <T> RecordCodec<T> checksummed(String kind, int format, Layout<T> layout) {
    RecordCodec<Envelope> envelope = json(kind, Envelope.layout(format));
    return new RecordCodec<>(
        kind,
        record -> envelope.encoder.apply(Envelope.wrap(layout, record)),
        stored -> envelope.decoder.apply(stored).unwrap(layout));
  }

  /** Stores a record as a DynamoDB item in {@link CanonicalJson}. */
  public static <T> RecordCodec<T> item(String kind, Layout<T> layout) {
    return new RecordCodec<>(
        kind,
        record -> CanonicalJson.encode(FieldWriter.write(layout, record)),
        stored -> FieldReader.read(layout, CanonicalJson.decodeItem(stored)::get));
  }

  /**
   * Stores only the values of a record, in the order of the layout and with a separator between
   * them. Each must be stored as a string, must not contain the separator, and must not be
   * {@linkplain Fields#optional left out}.
   */
  public static <T> RecordCodec<T> positional(String kind, String separator, Layout<T> layout) {
    return new RecordCodec<>(
        kind,
        record -> Bytes.utf8(join(separator, layout, record)),
        stored -> split(separator, layout, stored.utf8()));
  }

  private static <T> String join(String separator, Layout<T> layout, T record) {
    StringJoiner joined = new StringJoiner(separator);
    FieldWriter.write(layout, record)
        .forEach(
            (name, value) -> {
              if (!(value instanceof AttributeValue.S text) || text.value().contains(separator)) {
                throw new IllegalArgumentException(
                    "The field '" + name + "' must be a string without '" + separator + "'.");
              }
              joined.add(text.value());
            });
    return joined.toString();
  }

  private static <T> T split(String separator, Layout<T> layout, String text) {
    Iterator<String> values = List.of(text.split(Pattern.quote(separator), -1)).iterator();
    return FieldReader.read(
        layout, name -> values.hasNext() ? AttributeValue.s(values.next()) : null);
  }

  /**
   * Returns the stored form of a record, which is UTF-8 text.
   *
   * @throws IllegalArgumentException if the syntax cannot hold a value, such as a string with an
   *     unpaired surrogate
   */
  public Bytes encode(T record) {
    return encoder.apply(record);
  }

  /**
   * Reads a record, whose size the caller has limited.
   *
   * @throws UnreadableRecordException if it is damaged or has an unknown format
   */
  public T decode(Bytes stored) {
    try {
      return decoder.apply(stored);
    } catch (IllegalArgumentException | ArithmeticException e) {
      throw new UnreadableRecordException(kind, Throwables.message(e));
    }
  }
}
