package io.stillpoint.server.metadata;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.InternalException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Reads what an {@link Encoder} has written. Each method throws {@link InternalException} if the
 * value is damaged. Not thread-safe.
 */
final class Decoder {
  private final Bytes stored;
  private int position;

  Decoder(Bytes stored) {
    this.stored = stored;
  }

  long number() {
    return ByteBuffer.wrap(take(Long.BYTES).array()).getLong();
  }

  boolean flag() {
    return take(1).at(0) != 0;
  }

  Bytes bytes() {
    return take(number());
  }

  String text() {
    return bytes().utf8();
  }

  <E extends Enum<E>> E constant(Class<E> type) {
    try {
      return Enum.valueOf(type, text());
    } catch (IllegalArgumentException e) {
      throw damaged();
    }
  }

  <T> List<T> list(Supplier<T> readElement) {
    List<T> values = new ArrayList<>();
    for (long remaining = number(); remaining > 0; remaining--) {
      values.add(readElement.get());
    }
    return List.copyOf(values);
  }

  private Bytes take(long length) {
    if (length < 0 || length > stored.length() - position) {
      throw damaged();
    }
    int start = position;
    position += (int) length;
    return stored.slice(start, position);
  }

  static InternalException damaged() {
    return new InternalException(
        "An entry of the metadata table is damaged or missing. Restore the database.");
  }
}
