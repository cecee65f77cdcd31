package io.stillpoint.sqlite.storage;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.sqlite.database.Connection;
import io.stillpoint.sqlite.database.DamagedException;
import java.nio.ByteBuffer;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** Entries to and from rows. */
public final class Rows {
  private static final byte[] NONE = new byte[0];

  /** How long column h is where it has a checksum. */
  private static final int CHECKED = EntryHeader.LENGTH + Integer.BYTES;

  private Rows() {}

  /** A blob; the driver gives null for an empty one. */
  public static byte[] bytes(ResultSet rows, int column) throws SQLException {
    byte[] bytes = rows.getBytes(column);
    return bytes == null ? NONE : bytes;
  }

  /**
   * What column h holds: the value's header; then, if that is whole, the CRC-32C of the value. Rows
   * that older versions wrote have no checksum, and those versions do not look at it.
   */
  private static byte[] header(byte[] value) {
    if (value.length < EntryHeader.LENGTH) {
      return value;
    }
    byte[] header = Arrays.copyOf(value, CHECKED);
    ByteBuffer.wrap(header).putInt(EntryHeader.LENGTH, checksum(value));
    return header;
  }

  private static int checksum(byte[] value) {
    CRC32C crc = new CRC32C();
    crc.update(value, 0, value.length);
    return (int) crc.getValue();
  }

  /** The value's header, of column h. */
  static Bytes header(ResultSet rows, int column) throws SQLException {
    byte[] header = bytes(rows, column);
    return Bytes.wrap(
        header.length == CHECKED ? Arrays.copyOf(header, EntryHeader.LENGTH) : header);
  }

  /**
   * The value of a row that was selected with its columns h and v, in this order.
   *
   * @param column of h
   * @param table its name, for the error
   * @throws DamagedException if it is not what was written
   */
  public static Bytes value(ResultSet rows, int column, String table) throws SQLException {
    byte[] header = bytes(rows, column);
    byte[] value = bytes(rows, column + 1);
    if (header.length == CHECKED
        && ByteBuffer.wrap(header).getInt(EntryHeader.LENGTH) != checksum(value)) {
      throw new DamagedException(table);
    }
    return Bytes.wrap(value);
  }

  static void put(
      Connection connection, Relation relation, EntryKey key, WriteId writeId, Bytes value)
      throws SQLException {
    PreparedStatement put = connection.prepare(relation.put());
    put.setBytes(1, relation.key(key));
    put.setBytes(2, writeId.bytes().array());
    put.setBytes(3, header(value.array()));
    put.setBytes(4, value.array());
    put.executeUpdate();
  }
}
