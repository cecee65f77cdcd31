package io.stillpoint.engine.item.write;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;

/**
 * The stored form of an idempotency token. It commits in the transaction's own batch, so its
 * presence proves that the transaction was applied.
 *
 * <p>The key is the account and the token. The value is the format byte 1, the 32-byte digest, and
 * the time in epoch milliseconds as 8 big-endian bytes.
 *
 * @param digest SHA-256 of the canonical request
 * @param time when the transaction was planned
 */
record TokenEntry(Bytes digest, Instant time) {
  /** How long a token is valid (API Reference, TransactWriteItems, ClientRequestToken). */
  static final Duration LIFETIME = Duration.ofMinutes(10);

  private static final byte FORMAT = 1;
  private static final int DIGEST_LENGTH = 32;
  private static final int LENGTH = 1 + DIGEST_LENGTH + Long.BYTES;

  TokenEntry {
    if (digest.length() != DIGEST_LENGTH) {
      throw new IllegalArgumentException(
          "A request digest must have 32 bytes, but has " + digest.length());
    }
  }

  static EntryKey key(String account, String token) {
    return new EntryKey(Bytes.utf8(account), Bytes.utf8(token));
  }

  /**
   * Decodes an entry.
   *
   * @throws IllegalArgumentException if its value is malformed
   */
  static TokenEntry decode(Entry entry) {
    Bytes value = entry.value();
    if (value.length() != LENGTH || value.at(0) != FORMAT) {
      throw new IllegalArgumentException("Stored token is not in format " + FORMAT + ": " + value);
    }
    long millis = ByteBuffer.wrap(value.array()).getLong(1 + DIGEST_LENGTH);
    return new TokenEntry(value.slice(1, 1 + DIGEST_LENGTH), Instant.ofEpochMilli(millis));
  }

  Bytes encode() {
    return Bytes.wrap(
        ByteBuffer.allocate(LENGTH)
            .put(FORMAT)
            .put(digest.array())
            .putLong(time.toEpochMilli())
            .array());
  }

  boolean isExpired(Instant now) {
    return !now.isBefore(time.plus(LIFETIME));
  }
}
