package io.stillpoint.bench.server;

/** What a database server has counted since it started. */
public interface StorageCounters {
  /** Returns the number of blocks that were read, from the cache or the disk. */
  long blocksRead() throws Exception;

  /** Returns the number of bytes that were written to the write-ahead log. */
  long walBytes() throws Exception;

  /** Returns the size of the live data and its indexes. Finding it may write to the log. */
  long storedBytes() throws Exception;
}
