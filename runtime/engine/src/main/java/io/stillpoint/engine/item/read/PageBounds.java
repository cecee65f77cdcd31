package io.stillpoint.engine.item.read;

import static java.util.Objects.requireNonNull;

import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.memory.MemoryBudget;
import org.jspecify.annotations.Nullable;

/**
 * Decides where a page ends: at the item limit, at 1 MB of evaluated data (Amazon DynamoDB
 * Developer Guide, "Paginating table query results"), or when its memory reservation is full. Not
 * thread-safe.
 */
final class PageBounds {
  /** The total {@link PageCharge}, in bytes, at which a page ends. */
  static final long MAX_PAGE_BYTES = 1024 * 1024;

  private static final int MAX_ENTRIES_PER_READ = 10_000;

  /** Limits the first read, for which the size of the entries is unknown. */
  private static final int FIRST_READ_ENTRIES = 1_000;

  private final int limit;
  private final MemoryBudget.@Nullable Reservation memory;
  private int scanned;
  private long size;
  private long storedSize;
  private long coveredBytes;
  private boolean ended;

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
    return memory == null ? MAX_PAGE_BYTES : Math.min(MAX_PAGE_BYTES, memory.bytes());
  }

  /**
   * Grows the page's reservation to cover the bytes of another backend read.
   *
   * @return false if memory is short, so that the page must end before that read
   * @throws ServiceException SERVICE_UNAVAILABLE instead, if the page is still empty
   */
  boolean tryCover(long storedBytes) {
    boolean covered = tryCoverMore(storedBytes);
    if (!covered && scanned == 0) {
      throw requireNonNull(memory).exhaustedError();
    }
    return covered;
  }

  /** Like {@link #tryCover}, but never throws: the caller already has items for the page. */
  boolean tryCoverMore(long storedBytes) {
    coveredBytes += storedBytes;
    return memory == null || memory.tryCover(coveredBytes);
  }

  /**
   * Counts an evaluated entry, given its {@link PageCharge} and the bytes that were read for it.
   */
  void add(long entrySize, long storedBytes) {
    storedSize += storedBytes;
    scanned++;
    size += entrySize;
    if (size > capacity() / 2 && capacity() < MAX_PAGE_BYTES) {
      // The page is outgrowing its initial reservation.
      requireNonNull(memory).growUpTo(MAX_PAGE_BYTES - capacity());
    }
  }

  /** Makes the page full with the entries that it has. */
  void end() {
    ended = true;
  }

  boolean isFull() {
    return ended || scanned >= limit || size >= capacity();
  }

  /** Returns the entry limit for the next backend read: what the page should need, and a margin. */
  int remainingEntries() {
    long needed =
        size == 0 ? FIRST_READ_ENTRIES : withMargin(capacity() - size) * scanned / size + 8;
    return (int) Math.min(limit - scanned, Math.min(needed, MAX_ENTRIES_PER_READ));
  }

  /**
   * Returns the byte limit for the next backend read. Stored entries are larger than their DynamoDB
   * size, so the limit follows the ratio seen so far, up to a factor of two.
   */
  long remainingBytes() {
    long remaining = capacity() - size;
    return storedSize <= size || size == 0
        ? remaining
        : withMargin(remaining) * Math.min(storedSize, 2 * size) / size;
  }

  /** Reading 3% too much usually saves another read. */
  private static long withMargin(long bytes) {
    return bytes + bytes / 32;
  }

  long size() {
    return size;
  }

  int scanned() {
    return scanned;
  }
}
