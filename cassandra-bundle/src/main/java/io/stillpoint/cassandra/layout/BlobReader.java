package io.stillpoint.cassandra.layout;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.InternalException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Decodes the fields that a {@link BlobWriter} wrote, in the same order. */
public final class BlobReader {
  private final ByteBuffer buffer;

  /**
   * Starts reading a blob.
   *
   * @throws InternalException if it has an unknown format
   */
  public BlobReader(Bytes blob) {
    buffer = ByteBuffer.wrap(blob.array());
    if (buffer.get() != Schema.FORMAT) {
      throw new InternalException(
          "The keyspace has data in format "
              + blob.at(0)
              + ". Use the version of the Cassandra bundle that wrote it.");
    }
  }

  public long number() {
    return buffer.getLong();
  }

  public boolean flag() {
    return buffer.get() != 0;
  }

  public Bytes bytes() {
    byte[] bytes = new byte[buffer.getInt()];
    buffer.get(bytes);
    return Bytes.wrap(bytes);
  }

  public String text() {
    return bytes().utf8();
  }

  public <T> List<T> list(Function<BlobReader, T> element) {
    List<T> values = new ArrayList<>();
    for (int count = buffer.getInt(); count > 0; count--) {
      values.add(element.apply(this));
    }
    return values;
  }
}
