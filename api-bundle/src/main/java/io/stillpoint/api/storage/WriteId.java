package io.stillpoint.api.storage;

import io.stillpoint.api.bytes.Bytes;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The 128-bit ID of a commit attempt, which becomes the version of every entry it writes. Unlike a
 * per-entry counter, it does not repeat when an entry is deleted and recreated.
 *
 * @param high random per process
 * @param low a per-process counter with a random start
 */
public record WriteId(long high, long low) {
  public static final int LENGTH = 16;

  private static final long PROCESS = new SecureRandom().nextLong();
  private static final AtomicLong NEXT = new AtomicLong(new SecureRandom().nextLong());

  /** Generates a unique ID. Thread-safe. */
  public static WriteId fresh() {
    return new WriteId(PROCESS, NEXT.getAndIncrement());
  }

  /**
   * Decodes the result of {@link #bytes()}.
   *
   * @throws IllegalArgumentException if the array is not 16 bytes long
   */
  public static WriteId of(byte[] bytes) {
    if (bytes.length != LENGTH) {
      throw new IllegalArgumentException("a write ID must have 16 bytes, not " + bytes.length);
    }
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    return new WriteId(buffer.getLong(), buffer.getLong());
  }

  public Bytes bytes() {
    return Bytes.wrap(ByteBuffer.allocate(LENGTH).putLong(high).putLong(low).array());
  }
}
