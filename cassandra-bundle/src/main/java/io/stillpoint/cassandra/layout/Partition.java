package io.stillpoint.cassandra.layout;

import io.stillpoint.api.bytes.Bytes;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Comparator;

/**
 * Identifies a CQL partition by its space and its position on the ring.
 *
 * <p>The backend chooses the token, so that each segment of a parallel scan is one token range. It
 * can do so because Murmur3, Cassandra's partitioner, is a bijection on 16-byte keys.
 */
public record Partition(String cqlTable, long space, long token) implements Comparable<Partition> {
  private static final Comparator<Partition> ORDER =
      Comparator.comparingLong(Partition::space).thenComparingLong(Partition::token);

  // The multiplicative inverses of the constants of MurmurHash3_x64_128.
  private static final long C1 = inverse(0x87c37b91114253d5L);
  private static final long C2 = inverse(0x4cf5ad432745937fL);
  private static final long MIX1 = inverse(0xff51afd7ed558ccdL);
  private static final long MIX2 = inverse(0xc4ceb9fe1a85ec53L);
  private static final long FIVE = inverse(5);
  private static final int KEY_LENGTH = 16;

  /**
   * Returns the partition key whose 128-bit hash is the token followed by the space, by running the
   * hash backward.
   */
  public Bytes key() {
    long h2 = space - token;
    long h1 = unmix(token - h2);
    h2 = unmix(h2) - h1;
    h1 = (h1 - h2) ^ KEY_LENGTH;
    h2 ^= KEY_LENGTH;
    long k1 = Long.rotateRight((h1 - 0x52dce729) * FIVE, 27);
    long k2 = Long.rotateRight((h2 - 0x38495ab5) * FIVE - h1, 31);
    return Bytes.wrap(
        ByteBuffer.allocate(KEY_LENGTH)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putLong(Long.rotateRight(k1 * C2, 31) * C1)
            .putLong(Long.rotateRight(k2 * C1, 33) * C2)
            .array());
  }

  private static long unmix(long mixed) {
    long value = (mixed ^ (mixed >>> 33)) * MIX2;
    value = (value ^ (value >>> 33)) * MIX1;
    return value ^ (value >>> 33);
  }

  private static long inverse(long odd) {
    return BigInteger.valueOf(odd).modInverse(BigInteger.ONE.shiftLeft(Long.SIZE)).longValue();
  }

  @Override
  public int compareTo(Partition other) {
    return ORDER.compare(this, other);
  }
}
