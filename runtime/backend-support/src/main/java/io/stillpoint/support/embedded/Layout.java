package io.stillpoint.support.embedded;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.TableId;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * The keys of the store, as docs/internals/format.md describes them. The first byte of a key gives
 * its kind. Numbers have eight bytes, and are big-endian.
 */
final class Layout {
  static final int FORMAT_NUMBER = 1;

  static final Bytes FORMAT = Bytes.utf8("f");
  static final Bytes DEPLOYMENT = Bytes.utf8("b");
  static final Bytes NEXT_SPACE = Bytes.utf8("c");
  static final Bytes DROPS = Bytes.utf8("d");
  static final Bytes ENTRIES = Bytes.utf8("e");
  static final Bytes TABLES = Bytes.utf8("t");
  private static final Bytes NAMES = Bytes.utf8("n");

  private Layout() {}

  static Bytes table(TableId id) {
    return TABLES.concat(Bytes.utf8(id.toString()));
  }

  static Bytes name(String account, String name) {
    return NAMES.concat(new EntryKey(Bytes.utf8(account), Bytes.utf8(name)).joined());
  }

  /** Returns the exclusive upper bound of the keys with a prefix. */
  static Bytes end(Bytes prefix) {
    return Objects.requireNonNull(prefix.prefixEnd());
  }

  static Bytes number(long number) {
    return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
  }

  static long number(Bytes stored) {
    return ByteBuffer.wrap(stored.array()).getLong();
  }
}
