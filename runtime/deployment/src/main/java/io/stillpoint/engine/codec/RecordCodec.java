package io.stillpoint.engine.codec;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.format.table.UnsupportedFormatException;
import io.stillpoint.protocol.error.Throwables;
import java.util.function.Function;

/**
 * Encodes and decodes one kind of stored record, whose fields a {@link Layout} declares.
 *
 * <p>A record uses {@link #json}, or {@link #checksummed} if it is a file.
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

  /**
   * Returns the stored form of a record, which is UTF-8 text.
   *
   * @throws IllegalArgumentException if JSON cannot hold a value, such as a string with an unpaired
   *     surrogate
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
    } catch (UnsupportedFormatException e) {
      throw new UnreadableRecordException(kind, e);
    } catch (IllegalArgumentException | ArithmeticException e) {
      throw new UnreadableRecordException(kind, Throwables.message(e));
    }
  }
}
