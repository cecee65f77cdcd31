package io.stillpoint.cassandra.layout;

import io.stillpoint.api.bytes.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.function.BiConsumer;

/**
 * Encodes the fields of a stored blob for {@link BlobReader}. A blob starts with its format number.
 */
public final class BlobWriter {

  private ByteBuffer buffer = ByteBuffer.allocate(256).put(Schema.FORMAT);

  public BlobWriter number(long value) {
    reserve(Long.BYTES).putLong(value);
    return this;
  }

  public BlobWriter flag(boolean value) {
    reserve(1).put((byte) (value ? 1 : 0));
    return this;
  }

  public BlobWriter bytes(Bytes value) {
    reserve(Integer.BYTES + value.length()).putInt(value.length()).put(value.array());
    return this;
  }

  public BlobWriter text(String value) {
    return bytes(Bytes.utf8(value));
  }

  /** Writes a count, and calls {@code element} to write each value. */
  public <T> BlobWriter list(Collection<T> values, BiConsumer<T, BlobWriter> element) {
    reserve(Integer.BYTES).putInt(values.size());
    values.forEach(value -> element.accept(value, this));
    return this;
  }

  public Bytes finish() {
    return Bytes.wrap(Arrays.copyOf(buffer.array(), buffer.position()));
  }

  private ByteBuffer reserve(int bytes) {
    if (buffer.remaining() < bytes) {
      buffer = ByteBuffer.allocate(2 * buffer.capacity() + bytes).put(buffer.flip());
    }
    return buffer;
  }
}
