package io.stillpoint.cassandra.layout;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Spaces;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Locates the rows of one space of one table.
 *
 * @param id unique to this space and part of every row's key, so that spaces can share a CQL table
 * @param number one of the {@link Spaces}
 * @param hashesWholeKey whether each entry has a CQL partition of its own, which rules out queries
 */
public record Space(String cqlTable, long id, int number, boolean hashesWholeKey) {
  /** The number of outbox lanes until more servers run at once. Part of the stored format. */
  public static final int INITIAL_LANES = 8;

  /**
   * Limits a change log to 16,384 CQL partitions. It uses a partition key for each deleted item,
   * and the scans of other tables must step over every CQL partition.
   */
  private static final long CHANGE_LOG_HASH_MASK = -1L << 50;

  /** Returns the address of an entry. For the outbox, that is its address in the first lane. */
  public RowKey row(EntryKey key) {
    Bytes joined = key.joined();
    long hash =
        switch (number) {
          case Spaces.PENDING -> hashOfLane(0);
          case Spaces.STREAM -> hash(key.partition()) & CHANGE_LOG_HASH_MASK;
          default -> hashesWholeKey ? hashOfWholeKey(joined) : hash(key.partition());
        };
    return new RowKey(partition(token(hash)), joined);
  }

  /** Returns the CQL partition of an outbox lane. */
  public Partition lane(int lane) {
    return partition(token(hashOfLane(lane)));
  }

  /** Returns the CQL partitions of the first outbox lanes. */
  public List<Partition> lanes(int count) {
    return IntStream.range(0, count).mapToObj(this::lane).toList();
  }

  /**
   * Spaces the initial lanes evenly around the ring, from a different start for each table. Further
   * lanes halve the gaps.
   */
  private long hashOfLane(int lane) {
    return id
        + (lane % INITIAL_LANES) * Long.divideUnsigned(-1, INITIAL_LANES)
        + Long.divideUnsigned(Long.reverse(lane / INITIAL_LANES), INITIAL_LANES);
  }

  /** Ignores trailing zeros, so that a scan from {@link EntryKey#next} resumes where the key is. */
  private static long hashOfWholeKey(Bytes joined) {
    int length = joined.length();
    while (length > 0 && joined.at(length - 1) == 0) {
      length--;
    }
    return hash(joined.slice(0, length));
  }

  static long hash(Bytes bytes) {
    return ByteBuffer.wrap(bytes.sha256().array()).getLong();
  }

  public Partition partition(long token) {
    return new Partition(cqlTable, id, token);
  }

  /** Maps an unsigned hash to a token in the same order. Cassandra reserves the lowest token. */
  static long token(long hash) {
    return Math.max(Long.MIN_VALUE + 1, hash ^ Long.MIN_VALUE);
  }
}
