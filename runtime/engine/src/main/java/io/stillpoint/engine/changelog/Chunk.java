package io.stillpoint.engine.changelog;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.format.entry.ChangeRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Consecutive log records that are stored as one immutable entry. Chunks are numbered without gaps.
 *
 * <p>The value is a format byte, the time of the last record, and each record preceded by its time.
 */
public record Chunk(long number, Bytes value) {
  /** The number of log positions reserved for each chunk. */
  static final int POSITIONS = 1_000;

  /** Less than {@link #POSITIONS}, so that the position after the last record is in the chunk. */
  static final int MAX_RECORDS = 500;

  /** A chunk ends with the record that reaches this size. */
  static final int TARGET_BYTES = 128 << 10;

  private static final byte FORMAT = 1;
  private static final int HEADER_LENGTH = 1 + Long.BYTES;

  /** Keeps partitions small enough for Cassandra. */
  private static final int CHUNKS_PER_PARTITION = 256;

  static Chunk of(List<LogRecord> records) {
    LogRecord last = records.get(records.size() - 1);
    int length = records.stream().mapToInt(record -> Long.BYTES + record.change().length()).sum();
    ByteBuffer out = ByteBuffer.allocate(HEADER_LENGTH + length).put(FORMAT).putLong(last.time());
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

  /** Decodes the records into a new mutable list. */
  public List<LogRecord> records() {
    ByteBuffer in = ByteBuffer.wrap(value.array()).position(HEADER_LENGTH);
    List<LogRecord> records = new ArrayList<>();
    while (in.hasRemaining()) {
      records.add(
          new LogRecord(
              firstPosition(number) + records.size(), in.getLong(), ChangeRecord.read(in)));
    }
    return records;
  }
}
