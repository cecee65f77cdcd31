package io.stillpoint.cassandra.layout;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.UnsupportedException;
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
 */
public record Space(String cqlTable, long id, int number) {
  /**
   * Every write to a table adds to one partition of its outbox, so that is spread over this many.
   */
  private static final int OUTBOX_BUCKETS = 8;

  /**
   * Limits a change log to 16,384 CQL partitions. It uses a partition key for each deleted item,
   * and the scans of other tables must step over every CQL partition.
   */
  private static final long CHANGE_LOG_HASH_MASK = -1L << 50;

  /** Returns the address of an entry. */
  public RowKey row(EntryKey key) {
    Bytes joined = key.joined();
    long hash =
        switch (number) {
          // The partition key of a token is the account, which every transaction would contend on.
          case Spaces.TOKENS -> hashOfWholeKey(joined);
          case Spaces.PENDING ->
              hashOfBucket(Math.floorMod(hashOfWholeKey(joined), OUTBOX_BUCKETS));
          case Spaces.STREAM -> hash(key.partition()) & CHANGE_LOG_HASH_MASK;
          default -> hash(key.partition());
        };
    return new RowKey(partition(token(hash)), joined);
  }

  /**
   * Returns the CQL partitions that can hold entries with the same partition key as the given one.
   */
  List<Partition> partitionsOf(EntryKey key) {
    return switch (number) {
      case Spaces.TOKENS ->
          throw new UnsupportedException(
              "The cassandra backend cannot read request tokens by partition.");
      case Spaces.PENDING ->
          IntStream.range(0, OUTBOX_BUCKETS)
              .mapToObj(bucket -> partition(token(hashOfBucket(bucket))))
              .toList();
      default -> List.of(row(key).partition());
    };
  }

  /** Spaces the buckets evenly around the ring, from a different start for each table. */
  private long hashOfBucket(int bucket) {
    return id + bucket * Long.divideUnsigned(-1, OUTBOX_BUCKETS);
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
