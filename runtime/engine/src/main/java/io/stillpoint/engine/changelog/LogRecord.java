package io.stillpoint.engine.changelog;

import io.stillpoint.format.entry.ChangeRecord;

/**
 * A change record in its place in the log.
 *
 * @param position increases with each record, but not contiguously
 * @param nonce the {@linkplain Chunk#nonce nonce} of its chunk
 * @param time in epoch microseconds; never decreases along the log, and is the same for all records
 *     of a batch
 */
public record LogRecord(long position, int nonce, long time, ChangeRecord change) {
  /** Returns the place that follows this record. */
  public Bookmark end() {
    return new Bookmark(position + 1, nonce);
  }
}
