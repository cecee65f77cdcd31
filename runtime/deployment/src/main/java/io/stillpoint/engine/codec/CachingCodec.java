package io.stillpoint.engine.codec;

import io.stillpoint.api.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the last record that it has encoded or decoded, for a large record that is read far
 * more often than anybody else changes it. The record must be immutable, and must decode to an
 * equal one. Thread-safe.
 */
public final class CachingCodec<T> {
  private record Pair<T>(Bytes encoded, T record) {}

  private final RecordCodec<T> codec;
  private volatile @Nullable Pair<T> last;

  public CachingCodec(RecordCodec<T> codec) {
    this.codec = codec;
  }

  /** See {@link RecordCodec#encode}. */
  public Bytes encode(T record) {
    Bytes encoded = codec.encode(record);
    last = new Pair<>(encoded, record);
    return encoded;
  }

  /** See {@link RecordCodec#decode}. */
  public T decode(Bytes encoded) {
    Pair<T> known = last;
    if (known == null || !known.encoded().equals(encoded)) {
      known = new Pair<>(encoded, codec.decode(encoded));
      last = known;
    }
    return known.record();
  }
}
