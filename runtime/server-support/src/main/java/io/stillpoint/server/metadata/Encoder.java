package io.stillpoint.server.metadata;

import io.stillpoint.api.bytes.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.function.Consumer;

/**
 * Writes the fields of a stored value one after another, for {@link Decoder} to read in the same
 * order. The format number in the {@link Header} covers all values. Not thread-safe.
 *
 * <p>The engine's {@code RecordCodec} cannot serve here. The TCK runs this store without the
 * engine, and most of a value is opaque bytes, which text would inflate beyond an entry's size.
 */
final class Encoder {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  Encoder number(long value) {
    out.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
    return this;
  }

  Encoder flag(boolean value) {
    out.write(value ? 1 : 0);
    return this;
  }

  Encoder bytes(Bytes value) {
    number(value.length());
    out.writeBytes(value.array());
    return this;
  }

  Encoder text(String value) {
    return bytes(Bytes.utf8(value));
  }

  <T> Encoder list(Collection<T> values, Consumer<T> writeElement) {
    number(values.size());
    values.forEach(writeElement);
    return this;
  }

  Bytes finish() {
    return Bytes.wrap(out.toByteArray());
  }
}
