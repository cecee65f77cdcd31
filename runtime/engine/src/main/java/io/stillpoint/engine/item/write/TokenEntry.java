package io.stillpoint.engine.item.write;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.format.table.UnsupportedFormatException;
import io.stillpoint.protocol.model.StoredItem;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of an idempotency token. It commits in the transaction's own batch, so its
 * presence proves that the transaction was applied.
 *
 * <p>The key is the account and the token. The value is the format byte 2, the 32-byte digest, the
 * time in epoch milliseconds as 8 big-endian bytes, and the blocks.
 *
 * @param digest SHA-256 of the canonical request
 * @param time when the transaction was planned
 * @param blocks a byte for each step: the size of the larger image in blocks of 4 KB, rounded up
 */
record TokenEntry(Bytes digest, Instant time, Bytes blocks) {
  /** How long a token is valid (API Reference, TransactWriteItems, ClientRequestToken). */
  static final Duration LIFETIME = Duration.ofMinutes(10);

  private static final byte FORMAT = 2;
  private static final int DIGEST_LENGTH = 32;
  private static final int HEAD_LENGTH = 1 + DIGEST_LENGTH + Long.BYTES;

  /** What one read unit covers. */
  private static final long BLOCK_BYTES = 4096;

  TokenEntry {
    if (digest.length() != DIGEST_LENGTH) {
      throw new IllegalArgumentException(
          "A request digest must have 32 bytes, but has " + digest.length());
    }
  }

  static TokenEntry of(Bytes digest, Instant time, List<NetChange> items) {
    byte[] blocks = new byte[items.size()];
    for (int i = 0; i < blocks.length; i++) {
      long size = Math.max(sizeOf(items.get(i).oldImage()), sizeOf(items.get(i).newImage()));
      blocks[i] = (byte) ((size + BLOCK_BYTES - 1) / BLOCK_BYTES);
    }
    return new TokenEntry(digest, time, Bytes.wrap(blocks));
  }

  private static long sizeOf(@Nullable StoredItem item) {
    return item == null ? 0 : item.size();
  }

  /** Returns the bytes that a replay is charged for each step. */
  List<Long> itemSizes() {
    return IntStream.range(0, blocks.length()).mapToObj(i -> blocks.at(i) * BLOCK_BYTES).toList();
  }

  static EntryKey key(String account, String token) {
    return new EntryKey(Bytes.utf8(account), Bytes.utf8(token));
  }

  /**
   * Decodes an entry.
   *
   * @throws IllegalArgumentException if its value is malformed, or has another format
   */
  static TokenEntry decode(Entry entry) {
    Bytes value = entry.value();
    if (value.length() < HEAD_LENGTH) {
      throw new IllegalArgumentException("The stored idempotency token is too short: " + value);
    }
    UnsupportedFormatException.check("The idempotency token", value.at(0), FORMAT);
    long millis = ByteBuffer.wrap(value.array()).getLong(1 + DIGEST_LENGTH);
    return new TokenEntry(
        value.slice(1, 1 + DIGEST_LENGTH),
        Instant.ofEpochMilli(millis),
        value.slice(HEAD_LENGTH, value.length()));
  }

  Bytes encode() {
    return Bytes.wrap(
        ByteBuffer.allocate(HEAD_LENGTH + blocks.length())
            .put(FORMAT)
            .put(digest.array())
            .putLong(time.toEpochMilli())
            .put(blocks.array())
            .array());
  }

  boolean isExpired(Instant now) {
    return !now.isBefore(time.plus(LIFETIME));
  }
}
