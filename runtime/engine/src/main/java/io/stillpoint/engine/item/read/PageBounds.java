package io.stillpoint.engine.item.read;

import static java.util.Objects.requireNonNull;

import io.stillpoint.protocol.memory.MemoryBudget;
import org.jspecify.annotations.Nullable;

/**
 * Decides where a page ends: at the item limit, at 1 MB of evaluated data (Amazon DynamoDB
 * Developer Guide, "Paginating table query results"), or when its memory reservation is full. Not
 * thread-safe.
 */
final class PageBounds {
  /** The DynamoDB size, in bytes, at which a page ends. */
  static final long MAX_PAGE_BYTES = 1024 * 1024;

  private static final int MAX_ENTRIES_PER_READ = 10_000;

  private final int limit;
  private final MemoryBudget.@Nullable Reservation memory;
  private int scanned;
  private long size;

  /**
   * Creates the bounds of an empty page.
   *
   * @param limit maximum number of entries to evaluate, at least 1
   * @param memory the page's reservation; null if only entry headers are read
   */
  PageBounds(int limit, MemoryBudget.@Nullable Reservation memory) {
    this.limit = limit;
    this.memory = memory;
  }

  private long capacity() {
    return memory == null ? MAX_PAGE_BYTES : memory.bytes();
  }

  /** Counts an evaluated entry. */
  void add(long entrySize) {
    scanned++;
    size += entrySize;
    if (size > capacity() / 2 && capacity() < MAX_PAGE_BYTES) {
      // The page is outgrowing its initial reservation.
      requireNonNull(memory).growUpTo(MAX_PAGE_BYTES - capacity());
    }
  }

  boolean isFull() {
    return scanned >= limit || size >= capacity();
  }

  /** Returns the entry limit for the next backend read. */
  int remainingEntries() {
    return Math.min(limit - scanned, MAX_ENTRIES_PER_READ);
  }

  /**
   * Returns the byte limit for the next backend read. Stored items are larger than their DynamoDB
   * size, so the read does not overshoot the page by much.
   */
  long remainingBytes() {
    return capacity() - size;
  }

  int scanned() {
    return scanned;
  }
}
