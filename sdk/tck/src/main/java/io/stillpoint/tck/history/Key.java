package io.stillpoint.tck.history;

import java.util.Comparator;
import java.util.Objects;

/**
 * Identifies an item by table and primary key. Key values use the {@link Values} encoding.
 *
 * @param table the table name
 * @param hash the hash key value, such as {@code S:user-7}
 * @param range the range key value; empty if the table has no range key
 */
public record Key(String table, String hash, String range) implements Comparable<Key> {
  private static final Comparator<Key> ORDER =
      Comparator.comparing(Key::table).thenComparing(Key::hash).thenComparing(Key::range);

  public Key {
    Objects.requireNonNull(table, "table");
    Objects.requireNonNull(hash, "hash");
    Objects.requireNonNull(range, "range");
  }

  @Override
  public int compareTo(Key other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return table + "/" + hash + (range.isEmpty() ? "" : "/" + range);
  }
}
