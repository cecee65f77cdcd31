package io.stillpoint.cassandra.layout;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Spaces;
import java.nio.ByteBuffer;

/**
 * Locates the rows of one space of one table.
 *
 * @param id unique to this space and part of every row's key, so that spaces can share a CQL table
 * @param number one of the {@link Spaces}
 */
public record Space(String cqlTable, long id, int number) {
  /** Returns the address of an entry. */
  public RowKey row(EntryKey key) {
    Bytes joined = key.joined();
    Bytes digest = (keepsPartitionsTogether() ? key.partition() : joined).sha256();
    return new RowKey(partition(token(ByteBuffer.wrap(digest.array()).getLong())), joined);
  }

  /**
   * Returns false for request tokens. Their partition is the account, which every transaction would
   * contend on.
   */
  public boolean keepsPartitionsTogether() {
    return number != Spaces.TOKENS;
  }

  public Partition partition(long token) {
    return new Partition(cqlTable, id, token);
  }

  /** Maps an unsigned hash to a token in the same order. Cassandra reserves the lowest token. */
  static long token(long hash) {
    return Math.max(Long.MIN_VALUE + 1, hash ^ Long.MIN_VALUE);
  }
}
