package io.stillpoint.engine.changelog;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.format.entry.ChangeRecord;
import io.stillpoint.format.table.UnsupportedFormatException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Consecutive log records that are stored as one immutable entry. Chunks are numbered without gaps.
 *
 * <p>The value is a format byte, the time of the last record, the nonces of this chunk and of its
 * predecessor, and each record preceded by its time. A compressed chunk has the length of the
 * records in their place, and then their zlib stream.
 */
public record Chunk(long number, Bytes value) {
  /** The number of log positions reserved for each chunk. */
  static final int POSITIONS = 1_000;

  /** Less than {@link #POSITIONS}, so that the position after the last record is in the chunk. */
  static final int MAX_RECORDS = 500;

  /** A chunk ends with the record that reaches this size, before compression. */
  static final int TARGET_BYTES = 128 << 10;

  /** The nonce before the first chunk. */
  public static final int NO_NONCE = 0;

  /** Sequence numbers have seven digits for a nonce. */
  private static final int NONCE_LIMIT = 10_000_000;

  private static final SecureRandom RANDOM = new SecureRandom();

  private static final byte FORMAT = 2;
  private static final byte COMPRESSED_FORMAT = 3;
  private static final int NONCE_OFFSET = 1 + Long.BYTES;
  private static final int HEADER_LENGTH = NONCE_OFFSET + 2 * Integer.BYTES;

  /** Keeps partitions small enough for Cassandra. */
  static final int CHUNKS_PER_PARTITION = 256;

  /** Checks the format number of a stored value, or of its header. */
  static Chunk decode(long number, Bytes value) {
    if (value.array()[0] != FORMAT) {
      UnsupportedFormatException.check("The change log", value.array()[0], COMPRESSED_FORMAT);
    }
    return new Chunk(number, value);
  }

  static boolean hasKnownFormat(Bytes header) {
    return header.length() >= NONCE_OFFSET
        && (header.at(0) == FORMAT || header.at(0) == COMPRESSED_FORMAT);
  }

  static int newNonce() {
    return RANDOM.nextInt(NO_NONCE + 1, NONCE_LIMIT);
  }

  /** Collects the records of one chunk. */
  static final class Builder {
    private final ByteArrayOutputStream records = new ByteArrayOutputStream();
    private int count;
    private long lastTime;

    /** Adds an encoded {@link ChangeRecord}. */
    void add(long time, Bytes record) {
      records.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(time).array());
      records.writeBytes(record.array());
      count++;
      lastTime = time;
    }

    boolean isEmpty() {
      return count == 0;
    }

    boolean isFull() {
      return count == MAX_RECORDS || records.size() >= TARGET_BYTES;
    }

    /** Returns the chunk's value. */
    Bytes encode(int nonce, int previousNonce) {
      byte[] plain = records.toByteArray();
      Optional<ByteBuffer> compressed = Compression.deflate(plain);
      int length = compressed.map(zlib -> Integer.BYTES + zlib.remaining()).orElse(plain.length);
      ByteBuffer out = ByteBuffer.allocate(HEADER_LENGTH + length);
      out.put(compressed.isPresent() ? COMPRESSED_FORMAT : FORMAT);
      out.putLong(lastTime).putInt(nonce).putInt(previousNonce);
      compressed.ifPresentOrElse(zlib -> out.putInt(plain.length).put(zlib), () -> out.put(plain));
      return Bytes.wrap(out.array());
    }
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

  /** Returns the bytes of the records before compression. Decoded, they take at most twice that. */
  public int plainLength() {
    return isCompressed()
        ? ByteBuffer.wrap(value.array()).getInt(HEADER_LENGTH)
        : value.length() - HEADER_LENGTH;
  }

  private boolean isCompressed() {
    return value.array()[0] == COMPRESSED_FORMAT;
  }

  /** Decodes the records into a new mutable list. */
  public List<LogRecord> records() {
    ByteBuffer in = ByteBuffer.wrap(value.array()).position(HEADER_LENGTH);
    if (isCompressed()) {
      in = Compression.inflate(in.position(HEADER_LENGTH + Integer.BYTES), plainLength());
    }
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
