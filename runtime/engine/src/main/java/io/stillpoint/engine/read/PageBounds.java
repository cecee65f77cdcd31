package io.stillpoint.engine.read;

import io.stillpoint.engine.memory.SharedMemory;

/**
 * Decides where a page of Query or Scan ends: after the entry that makes it Limit entries long, or
 * that brings what was looked at to 1 MB (Amazon DynamoDB Developer Guide, "Paginating table query
 * results"), or when there is no memory for more. Not thread-safe.
 */
final class PageBounds {
  /** The DynamoDB size, in bytes, at which a page ends. */
  static final long MAX_PAGE = 1024 * 1024;

  private static final int MOST_ENTRIES = 10_000;

  private final int limit;
  private final SharedMemory.Grant memory;
  private int scanned;
  private long size;

  /**
   * @param limit entries to look at, at least 1
   * @param memory what the page may take; null if it takes next to nothing, as headers do
   */
  PageBounds(int limit, SharedMemory.Grant memory) {
    this.limit = limit;
    this.memory = memory;
  }

  private long room() {
    return memory == null ? MAX_PAGE : memory.bytes();
  }

  /** Counts an entry that was looked at. */
  void add(long entrySize) {
    scanned++;
    size += entrySize;
    if (size > room() / 2 && room() < MAX_PAGE) {
      // It is not one of the many small ones.
      memory.upTo(MAX_PAGE - room());
    }
  }

  boolean isFull() {
    return scanned >= limit || size >= room();
  }

  /** How many entries to ask the backend for. */
  int entriesLeft() {
    return Math.min(limit - scanned, MOST_ENTRIES);
  }

  /**
   * How many bytes to ask the backend for: stored items are longer than their DynamoDB size, so
   * this many cannot be far too many.
   */
  long bytesLeft() {
    return room() - size;
  }

  int scanned() {
    return scanned;
  }
}
