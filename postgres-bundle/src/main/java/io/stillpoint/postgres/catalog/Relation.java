package io.stillpoint.postgres.catalog;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.postgres.database.OwnerRole;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Locates a space in PostgreSQL. The items and each index have their own relation (an SQL table). A
 * table's other spaces share one relation, with the space number as the first byte of the key.
 * Relation names derive from the table ID, so they need no lookup.
 *
 * <p>The columns are {@code p}, {@code t} and {@code d} for the key (see {@link StoredKey}), {@code
 * w} for the write ID and {@code v} for the value. Values are stored uncompressed so that their
 * headers can be read alone.
 *
 * @param prefix the first byte of every key in the space, or {@link #NO_PREFIX}
 */
public record Relation(String name, int prefix) implements Comparable<Relation> {
  /** Follows the name of a relation in the name of its segment index. */
  public static final String SEGMENT_INDEX_SUFFIX = "_segments";

  static final int NO_PREFIX = -1;

  private static final Pattern NAME = Pattern.compile("t_([0-9a-f]{32})_(items|other|x[0-9]+)");

  /** Returns the location of a table's space. */
  public static Relation of(TableId table, int space) {
    if (space == Spaces.ITEMS) {
      return new Relation(items(table), NO_PREFIX);
    }
    if (Spaces.isIndex(space)) {
      return new Relation(namePrefix(table) + "_x" + space, NO_PREFIX);
    }
    return new Relation(namePrefix(table) + "_other", space);
  }

  /** Returns the name of the items relation, whose lock also guards the table's definition. */
  public static String items(TableId table) {
    return namePrefix(table) + "_items";
  }

  private static String namePrefix(TableId table) {
    return "t_" + table.toString().replace("-", "");
  }

  /** Parses the table ID from a relation name. Returns null if the name has another form. */
  static @Nullable TableId table(String name) {
    Matcher parts = NAME.matcher(name);
    if (!parts.matches()) {
      return null;
    }
    String digits = parts.group(1);
    return new TableId(
        new UUID(
            Long.parseUnsignedLong(digits, 0, 16, 16), Long.parseUnsignedLong(digits, 16, 32, 16)));
  }

  /**
   * Returns the distinct relation names of the spaces. The items come first, matching the lock
   * order of writers.
   */
  static List<String> names(TableId table, Collection<Integer> spaces) {
    Set<String> names = new TreeSet<>();
    spaces.forEach(space -> names.add(of(table, space).name()));
    names.remove(items(table));
    List<String> all = new ArrayList<>(names);
    if (spaces.contains(Spaces.ITEMS)) {
      all.add(0, items(table));
    }
    return all;
  }

  /**
   * The primary key is the replica identity, without which a published relation rejects updates.
   */
  static List<String> createStatements(String name) {
    return List.of(
        OwnerRole.asOwner(
            "CREATE TABLE "
                + name
                + " (p bytea NOT NULL, t bytea NOT NULL, d bytea NOT NULL, w bytea NOT NULL,"
                + " v bytea NOT NULL, PRIMARY KEY (p, d))"),
        "ALTER TABLE "
            + name
            + " ALTER COLUMN p SET STORAGE PLAIN, ALTER COLUMN d SET STORAGE PLAIN,"
            + " ALTER COLUMN w SET STORAGE PLAIN, ALTER COLUMN v SET STORAGE EXTERNAL");
  }

  /** Converts an entry key to its stored form. */
  public StoredKey key(EntryKey key) {
    return StoredKey.of(prefixed(key.joined()));
  }

  /** Prepends the space's prefix, if it has one, to a joined key. */
  public byte[] prefixed(Bytes joined) {
    if (prefix == NO_PREFIX) {
      return joined.array();
    }
    byte[] key = new byte[joined.length() + 1];
    key[0] = (byte) prefix;
    System.arraycopy(joined.array(), 0, key, 1, joined.length());
    return key;
  }

  /** Decodes an entry key from a row's prefix and tail columns. */
  public EntryKey entryKey(byte[] p, byte[] t) {
    Bytes joined = StoredKey.joined(p, t);
    return EntryKey.split(
        prefix == NO_PREFIX
            ? joined
            : Bytes.wrap(Arrays.copyOfRange(joined.array(), 1, joined.length())));
  }

  /** Returns the inclusive lower bound of the space's stored keys. */
  public byte[] firstKey() {
    return prefix == NO_PREFIX ? new byte[0] : new byte[] {(byte) prefix};
  }

  /**
   * Returns the exclusive upper bound of the space's stored keys, or null if the space has its own
   * relation.
   */
  public byte @Nullable [] endKey() {
    return prefix == NO_PREFIX ? null : new byte[] {(byte) (prefix + 1)};
  }

  @Override
  public int compareTo(Relation other) {
    int order = name.compareTo(other.name);
    return order != 0 ? order : Integer.compare(prefix, other.prefix);
  }
}
