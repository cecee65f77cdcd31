package io.stillpoint.postgres.storage;

import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.List;
import org.postgresql.copy.CopyIn;

/** Encodes rows in the binary COPY format (see "COPY" in the PostgreSQL manual). */
final class CopyEncoder {
  private static final byte[] SIGNATURE = {
    'P', 'G', 'C', 'O', 'P', 'Y', '\n', (byte) 0xFF, '\r', '\n', 0
  };

  private static final short COLUMNS = 5;
  private static final short TRAILER = -1;

  /**
   * Large enough to need few writes, and small enough for PostgreSQL to work while more rows are
   * encoded.
   */
  private static final int BUFFER_BYTES = 1 << 16;

  private final CopyIn copy;
  private ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);

  private CopyEncoder(CopyIn copy) {
    this.copy = copy;
  }

  /** Returns the COPY statement that loads encoded rows into the relation. */
  static String sql(String relation) {
    return "COPY " + relation + " (p, t, d, w, v) FROM STDIN (FORMAT binary)";
  }

  /** Writes the header, the rows and the trailer. */
  static void write(CopyIn copy, List<RowStatements.Row> rows) throws SQLException {
    CopyEncoder encoder = new CopyEncoder(copy);
    // No flags and no header extension.
    encoder.buffer.put(SIGNATURE).putInt(0).putInt(0);
    for (RowStatements.Row row : rows) {
      encoder.write(row);
    }
    encoder.ensureCapacity(Short.BYTES);
    encoder.buffer.putShort(TRAILER);
    encoder.flush();
  }

  private void write(RowStatements.Row row) throws SQLException {
    byte[][] columns = {
      row.key().prefix(),
      row.key().tail(),
      row.key().digest(),
      row.writeId().bytes().array(),
      row.requireValue().array()
    };
    int length = Short.BYTES;
    for (byte[] column : columns) {
      length += Integer.BYTES + column.length;
    }
    ensureCapacity(length);
    buffer.putShort(COLUMNS);
    for (byte[] column : columns) {
      buffer.putInt(column.length).put(column);
    }
  }

  /** Flushes the buffer, and enlarges it if necessary, to make room for the bytes. */
  private void ensureCapacity(int bytes) throws SQLException {
    if (buffer.remaining() < bytes) {
      flush();
      if (buffer.capacity() < bytes) {
        buffer = ByteBuffer.allocate(bytes);
      }
    }
  }

  private void flush() throws SQLException {
    copy.writeToCopy(buffer.array(), 0, buffer.position());
    buffer.clear();
  }
}
