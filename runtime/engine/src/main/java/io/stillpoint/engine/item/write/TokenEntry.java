package io.stillpoint.engine.item.write;

import static java.util.Objects.requireNonNull;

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
 * <p>The key is the account and the token. The value is the format byte 2, the digest of the text,
 * the time in epoch milliseconds as 8 big-endian bytes, and one of three endings, which
 * docs/internals/format.md explains.
 *
 * @param text see {@link RequestToken}, also for the other digests
 * @param options null if 0.2.0 wrote the entry, which then matches any options
 * @param time when the transaction was planned
 * @param blocks a byte for each step: the size of the larger image in blocks of 4 KB, rounded up.
 *     Empty for a plain request, whose repetition reports no capacity
 */
record TokenEntry(Bytes text, Bytes meaning, @Nullable Bytes options, Instant time, Bytes blocks) {
  /** How long a token is valid (API Reference, TransactWriteItems, ClientRequestToken). */
  static final Duration LIFETIME = Duration.ofMinutes(10);

  private static final byte FORMAT = 2;
  private static final int DIGEST_LENGTH = 32;
  private static final int HEAD_LENGTH = 1 + DIGEST_LENGTH + Long.BYTES;

  /** Precedes the further digests. No item has that many blocks. */
  private static final int MORE_DIGESTS = 0xFF;

  /** What one read unit covers. */
  private static final long BLOCK_BYTES = 4096;

  static TokenEntry of(RequestToken token, Instant time, List<NetChange> items) {
    byte[] blocks = new byte[token.isPlain() ? 0 : items.size()];
    for (int i = 0; i < blocks.length; i++) {
      long size = Math.max(sizeOf(items.get(i).oldImage()), sizeOf(items.get(i).newImage()));
      blocks[i] = (byte) ((size + BLOCK_BYTES - 1) / BLOCK_BYTES);
    }
    return new TokenEntry(token.text(), token.meaning(), token.options(), time, Bytes.wrap(blocks));
  }

  private static long sizeOf(@Nullable StoredItem item) {
    return item == null ? 0 : item.size();
  }

  /** Returns whether a request repeats the one that stored this entry. */
  boolean isRepeatedBy(RequestToken token) {
    return (options == null || options.equals(token.options()))
        && (text.equals(token.text()) || meaning.equals(token.meaning()));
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
    Bytes text = value.slice(1, 1 + DIGEST_LENGTH);
    Instant time = Instant.ofEpochMilli(ByteBuffer.wrap(value.array()).getLong(1 + DIGEST_LENGTH));
    Bytes ending = value.slice(HEAD_LENGTH, value.length());
    if (ending.isEmpty()) {
      return new TokenEntry(text, text, RequestToken.NO_OPTIONS, time, ending);
    }
    int optionsAt = 1 + DIGEST_LENGTH;
    int blocksAt = optionsAt + DIGEST_LENGTH;
    if (ending.at(0) != MORE_DIGESTS || ending.length() < blocksAt) {
      return new TokenEntry(text, text, null, time, ending);
    }
    return new TokenEntry(
        text,
        ending.slice(1, optionsAt),
        ending.slice(optionsAt, blocksAt),
        time,
        ending.slice(blocksAt, ending.length()));
  }

  Bytes encode() {
    Bytes head =
        Bytes.wrap(
            ByteBuffer.allocate(HEAD_LENGTH)
                .put(FORMAT)
                .put(text.array())
                .putLong(time.toEpochMilli())
                .array());
    return blocks.isEmpty()
        ? head
        : head.concat(Bytes.wrap(new byte[] {(byte) MORE_DIGESTS}))
            .concat(meaning)
            .concat(requireNonNull(options))
            .concat(blocks);
  }

  boolean isExpired(Instant now) {
    return !now.isBefore(time.plus(LIFETIME));
  }
}
