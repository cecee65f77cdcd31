package io.stillpoint.sqlite.storage;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.EntryKey;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Locates a space in a relation (a SQLite table) and builds the SQL to access it. The items and
 * each index have their own relation. A table's small spaces share one, with the space number as a
 * key prefix.
 *
 * <p>The columns are {@code k} (joined partition and sort key), {@code w} (write ID), {@code h} (a
 * copy of the value's header, then its checksum) and {@code v} (value). The header is duplicated
 * because SQLite reads all of a value's overflow pages even for a substring, but skips columns
 * after the last one selected. Size measurements, segment filters and header scans thus avoid
 * reading large values. See docs/decisions/sqlite-layout.md.
 *
 * @param prefix the first byte of every key, or {@link #NO_PREFIX}
 */
public record Relation(String name, int prefix) {
  public static final int NO_PREFIX = -1;

  byte[] key(EntryKey key) {
    return prefixed(key.joined());
  }

  /** Converts a joined key to its form in column {@code k}. */
  byte[] prefixed(Bytes joined) {
    if (prefix == NO_PREFIX) {
      return joined.array();
    }
    byte[] key = new byte[joined.length() + 1];
    key[0] = (byte) prefix;
    System.arraycopy(joined.array(), 0, key, 1, joined.length());
    return key;
  }

  public EntryKey entryKey(byte[] k) {
    return EntryKey.split(Bytes.wrap(prefix == NO_PREFIX ? k : Arrays.copyOfRange(k, 1, k.length)));
  }

  /** Returns the inclusive lower bound of the space's keys. */
  public byte[] lowerBound() {
    return prefix == NO_PREFIX ? new byte[0] : new byte[] {(byte) prefix};
  }

  /** Returns the exclusive upper bound of the space's keys, or null if there is none. */
  public byte @Nullable [] upperBound() {
    return prefix == NO_PREFIX ? null : new byte[] {(byte) (prefix + 1)};
  }

  public String createSql() {
    return "CREATE TABLE "
        + name
        + " (k BLOB NOT NULL UNIQUE, w BLOB NOT NULL, h BLOB NOT NULL,"
        + " v BLOB NOT NULL)";
  }

  String dropSql() {
    return "DROP TABLE IF EXISTS " + name;
  }

  String putSql() {
    return "INSERT INTO "
        + name
        + " (k, w, h, v) VALUES (?, ?, ?, ?)"
        + " ON CONFLICT (k) DO UPDATE SET w = excluded.w, h = excluded.h, v = excluded.v";
  }

  String deleteSql() {
    return "DELETE FROM " + name + " WHERE k = ?";
  }

  String selectSql() {
    return "SELECT w, h, v FROM " + name + " WHERE k = ?";
  }

  String selectWriteIdSql() {
    return "SELECT w FROM " + name + " WHERE k = ?";
  }
}
