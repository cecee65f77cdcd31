package io.stillpoint.postgres.storage;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A relation of PostgreSQL's that holds one space, or all of a table's small spaces with the
 * space's number as the key's first byte. Its name is made of the table's id, so that no statement
 * has to look it up, and is never used again.
 *
 * <p>Columns: p, t and d, the key ({@link StoredKey}); w, the id of the write; v, the value, never
 * compressed, so that its beginning can be read alone.
 *
 * @param prefix the key's first byte, or {@link #NO_PREFIX}
 */
record Relation(String name, int prefix) implements Comparable<Relation> {
  static final int NO_PREFIX = -1;

  private static final Pattern NAME = Pattern.compile("t_([0-9a-f]{32})_(items|other|x[0-9]+)");

  /** Where a space's entries are. */
  static Relation of(TableId table, int space) {
    if (space == Spaces.ITEMS) {
      return new Relation(items(table), NO_PREFIX);
    }
    if (Spaces.isIndex(space)) {
      return new Relation(base(table) + "_x" + space, NO_PREFIX);
    }
    return new Relation(base(table) + "_other", space);
  }

  /** The relation whose lock guards the table's definition. */
  static String items(TableId table) {
    return base(table) + "_items";
  }

  private static String base(TableId table) {
    return "t_" + table.toString().replace("-", "");
  }

  /** The table whose relation has a name; null if the name is not that of one. */
  static TableId table(String name) {
    Matcher parts = NAME.matcher(name);
    if (!parts.matches()) {
      return null;
    }
    String digits = parts.group(1);
    return new TableId(
        new UUID(
            Long.parseUnsignedLong(digits, 0, 16, 16), Long.parseUnsignedLong(digits, 16, 32, 16)));
  }

  /** The names of all relations of some spaces, the items first. */
  static List<String> names(TableId table, Collection<Integer> spaces) {
    Set<String> names = new TreeSet<>();
    spaces.forEach(space -> names.add(of(table, space).name()));
    names.remove(items(table));
    List<String> all = new java.util.ArrayList<>(names);
    if (spaces.contains(Spaces.ITEMS)) {
      all.add(0, items(table));
    }
    return all;
  }

  static List<String> create(String name) {
    return List.of(
        "CREATE TABLE "
            + name
            + " (p bytea NOT NULL, t bytea NOT NULL, d bytea NOT NULL, w bytea NOT NULL,"
            + " v bytea NOT NULL, UNIQUE (p, d))",
        "ALTER TABLE "
            + name
            + " ALTER COLUMN p SET STORAGE PLAIN, ALTER COLUMN d SET STORAGE PLAIN,"
            + " ALTER COLUMN w SET STORAGE PLAIN, ALTER COLUMN v SET STORAGE EXTERNAL");
  }

  StoredKey key(EntryKey key) {
    return StoredKey.of(prefixed(key.joined()));
  }

  /** A joined key as it is stored. */
  byte[] prefixed(Bytes joined) {
    if (prefix == NO_PREFIX) {
      return joined.array();
    }
    byte[] key = new byte[joined.length() + 1];
    key[0] = (byte) prefix;
    System.arraycopy(joined.array(), 0, key, 1, joined.length());
    return key;
  }

  EntryKey entryKey(byte[] p, byte[] t) {
    Bytes joined = StoredKey.joined(p, t);
    return EntryKey.split(
        prefix == NO_PREFIX
            ? joined
            : Bytes.wrap(Arrays.copyOfRange(joined.array(), 1, joined.length())));
  }

  /** The least stored key of the space. */
  byte[] first() {
    return prefix == NO_PREFIX ? new byte[0] : new byte[] {(byte) prefix};
  }

  /** The least stored key above the space, or null if it goes to the relation's end. */
  byte[] end() {
    return prefix == NO_PREFIX ? null : new byte[] {(byte) (prefix + 1)};
  }

  @Override
  public int compareTo(Relation other) {
    int order = name.compareTo(other.name);
    return order != 0 ? order : Integer.compare(prefix, other.prefix);
  }
}
