package io.stillpoint.sqlite.storage;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.DamagedEntryException;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.sqlite.database.Connection;
import java.nio.ByteBuffer;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** Converts between entries and rows, and verifies value checksums. */
public final class Rows {
  private static final byte[] EMPTY = new byte[0];

  /** The length of column {@code h} when it includes a checksum. */
  private static final int CHECKSUMMED_LENGTH = EntryHeader.LENGTH + Integer.BYTES;

  private Rows() {}

  /** Reads a blob. Returns an empty array where the driver returns null for an empty blob. */
  public static byte[] bytes(ResultSet rows, int column) throws SQLException {
    byte[] bytes = rows.getBytes(column);
    return bytes == null ? EMPTY : bytes;
  }

  /**
   * Builds column {@code h}: the value's header followed by its CRC-32C. Values shorter than a
   * header are repeated whole instead.
   */
  private static byte[] header(byte[] value) {
    if (value.length < EntryHeader.LENGTH) {
      return value;
    }
    byte[] header = Arrays.copyOf(value, CHECKSUMMED_LENGTH);
    ByteBuffer.wrap(header).putInt(EntryHeader.LENGTH, checksum(value));
    return header;
  }

  private static int checksum(byte[] value) {
    CRC32C crc = new CRC32C();
    crc.update(value, 0, value.length);
    return (int) crc.getValue();
  }

  /** Reads the value's header from column {@code h}. */
  static Bytes header(ResultSet rows, int column) throws SQLException {
    byte[] header = bytes(rows, column);
    return Bytes.wrap(
        header.length == CHECKSUMMED_LENGTH ? Arrays.copyOf(header, EntryHeader.LENGTH) : header);
  }

  /**
   * Reads and verifies an entry.
   *
   * @param column the index of {@code w}, which {@code h} and {@code v} must follow directly
   * @throws DamagedEntryException if the checksum does not match
   */
  public static Entry entry(ResultSet rows, int column, ReadKey address) throws SQLException {
    WriteId writeId = WriteId.of(bytes(rows, column));
    byte[] header = bytes(rows, column + 1);
    byte[] value = bytes(rows, column + 2);
    if (!Arrays.equals(header, header(value))) {
      throw new DamagedEntryException(address, writeId);
    }
    return new Entry(address.key(), writeId, Bytes.wrap(value));
  }

  static void put(
      Connection connection, Relation relation, EntryKey key, WriteId writeId, Bytes value)
      throws SQLException {
    PreparedStatement put = connection.prepare(relation.putSql());
    put.setBytes(1, relation.key(key));
    put.setBytes(2, writeId.bytes().array());
    put.setBytes(3, header(value.array()));
    put.setBytes(4, value.array());
    put.executeUpdate();
  }
}
