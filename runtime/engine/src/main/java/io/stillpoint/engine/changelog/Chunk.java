package io.stillpoint.engine.changelog;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.format.entry.ChangeRecord;
import io.stillpoint.format.table.UnsupportedFormatException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;

/**
 * Consecutive log records that are stored as one immutable entry. Chunks are numbered without gaps.
 *
 * <p>The value is a format byte, the time of the last record, the nonces of this chunk and of its
 * predecessor, and each record preceded by its time.
 */
public record Chunk(long number, Bytes value) {
  /** The number of log positions reserved for each chunk. */
  static final int POSITIONS = 1_000;

  /** Less than {@link #POSITIONS}, so that the position after the last record is in the chunk. */
  static final int MAX_RECORDS = 500;

  /** A chunk ends with the record that reaches this size. */
  static final int TARGET_BYTES = 128 << 10;

  /** The nonce before the first chunk. */
  public static final int NO_NONCE = 0;

  /** Sequence numbers have seven digits for a nonce. */
  private static final int NONCE_LIMIT = 10_000_000;

  private static final SecureRandom RANDOM = new SecureRandom();

  private static final byte FORMAT = 2;
  private static final int NONCE_OFFSET = 1 + Long.BYTES;
  private static final int HEADER_LENGTH = NONCE_OFFSET + 2 * Integer.BYTES;

  /** Keeps partitions small enough for Cassandra. */
  private static final int CHUNKS_PER_PARTITION = 256;

  /** Checks the format number of a stored value, or of its header. */
  static Chunk decode(long number, Bytes value) {
    UnsupportedFormatException.check("The change log", value.array()[0], FORMAT);
    return new Chunk(number, value);
  }

  static int newNonce() {
    return RANDOM.nextInt(NO_NONCE + 1, NONCE_LIMIT);
  }

  static Chunk of(List<LogRecord> records, int previousNonce) {
    LogRecord last = records.get(records.size() - 1);
    int length = records.stream().mapToInt(record -> Long.BYTES + record.change().length()).sum();
    ByteBuffer out = ByteBuffer.allocate(HEADER_LENGTH + length).put(FORMAT).putLong(last.time());
    out.putInt(last.nonce()).putInt(previousNonce);
    records.forEach(record -> record.change().write(out.putLong(record.time())));
    return new Chunk(numberAt(last.position()), Bytes.wrap(out.array()));
  }

  static EntryKey key(long number) {
    return new EntryKey(
        Bytes.utf8("log/" + number / CHUNKS_PER_PARTITION),
        Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(number).array()));
  }

  /** Returns the position of the first record of a chunk. */
  public static long firstPosition(long number) {
    return number * POSITIONS;
  }

  /** Returns the number of the chunk that contains a position. */
  public static long numberAt(long position) {
    return position / POSITIONS;
  }

  /** Returns the time of the last record. Needs only {@link Fetch#HEADERS}. */
  long time() {
    return ByteBuffer.wrap(value.array()).getLong(1);
  }

  /**
   * Returns the random number that tells this chunk from one that had its number before a rollback.
   */
  public int nonce() {
    return ByteBuffer.wrap(value.array()).getInt(NONCE_OFFSET);
  }

  private int previousNonce() {
    return ByteBuffer.wrap(value.array()).getInt(NONCE_OFFSET + Integer.BYTES);
  }

  /** Returns the bookmark for one of this chunk's positions. */
  public Bookmark bookmarkAt(long position) {
    return new Bookmark(position, position == firstPosition(number) ? previousNonce() : nonce());
  }

  /** Returns the bookmark for the first position of the next chunk. */
  public Bookmark end() {
    return new Bookmark(firstPosition(number + 1), nonce());
  }

  /** Decodes the records into a new mutable list. */
  public List<LogRecord> records() {
    ByteBuffer in = ByteBuffer.wrap(value.array()).position(HEADER_LENGTH);
    int nonce = nonce();
    List<LogRecord> records = new ArrayList<>();
    while (in.hasRemaining()) {
      records.add(
          new LogRecord(
              firstPosition(number) + records.size(), nonce, in.getLong(), ChangeRecord.read(in)));
    }
    return records;
  }
}
