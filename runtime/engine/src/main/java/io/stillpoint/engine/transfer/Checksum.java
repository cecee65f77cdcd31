package io.stillpoint.engine.transfer;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * An order-independent checksum of entries: the sum, modulo 2^256, of the SHA-256 hashes of each
 * entry's key and value. Not thread-safe.
 */
public final class Checksum {
  private static final int WORDS = 4;
  private static final int LENGTH_PREFIX_BYTES = 2 * Integer.BYTES;

  private final MessageDigest digest = sha256();

  /** The 256-bit sum, least significant word first. */
  private final long[] words = new long[WORDS];

  private long count;

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  void add(Entry entry) {
    Bytes partition = entry.key().partition();
    Bytes sort = entry.key().sort();
    digest.update(
        ByteBuffer.allocate(LENGTH_PREFIX_BYTES)
            .putInt(partition.length())
            .putInt(sort.length())
            .array());
    digest.update(partition.array());
    digest.update(sort.array());
    digest.update(entry.value().array());
    ByteBuffer hash = ByteBuffer.wrap(digest.digest());
    long carry = 0;
    for (int i = 0; i < WORDS; i++) {
      long term = hash.getLong((WORDS - 1 - i) * Long.BYTES);
      long sum = words[i] + term;
      long overflow = Long.compareUnsigned(sum, term) < 0 ? 1 : 0;
      long total = sum + carry;
      carry = overflow + (Long.compareUnsigned(total, sum) < 0 ? 1 : 0);
      words[i] = total;
    }
    count++;
  }

  public long count() {
    return count;
  }

  /** Returns the sum as an unsigned 256-bit number. */
  public BigInteger value() {
    ByteBuffer bytes = ByteBuffer.allocate(WORDS * Long.BYTES);
    for (int i = WORDS - 1; i >= 0; i--) {
      bytes.putLong(words[i]);
    }
    return new BigInteger(1, bytes.array());
  }

  public boolean matches(Checksum other) {
    return count == other.count && value().equals(other.value());
  }
}
