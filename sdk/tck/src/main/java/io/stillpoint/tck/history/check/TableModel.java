package io.stillpoint.tck.history.check;

import io.stillpoint.support.concurrent.Lookups;
import io.stillpoint.tck.history.Image;
import io.stillpoint.tck.history.Key;
import io.stillpoint.tck.history.Values;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a table definition that the checker needs.
 *
 * @param name the table name
 * @param hash the hash key attribute
 * @param range the range key attribute; empty if there is none
 * @param indexes the secondary indexes
 */
public record TableModel(String name, String hash, String range, List<IndexModel> indexes) {

  /**
   * A secondary index.
   *
   * @param name the index name
   * @param keys the key attributes and their DynamoDB types, such as {@code {g=S}}
   * @param projected the projected non-key attributes; null for all
   */
  public record IndexModel(
      String name, Map<String, String> keys, @Nullable Set<String> projected) {}

  /** Returns the names of the primary key attributes. */
  public Set<String> keyAttributes() {
    return range.isEmpty() ? Set.of(hash) : Set.of(hash, range);
  }

  /** Extracts an item's primary key. */
  public Key keyOf(Map<String, String> item) {
    return new Key(
        name, Lookups.require(item, hash), range.isEmpty() ? "" : Lookups.require(item, range));
  }

  /** Extracts an item's non-key attributes. */
  public Image imageOf(Map<String, String> item) {
    Map<String, String> rest = new TreeMap<>(item);
    rest.keySet().removeAll(keyAttributes());
    return Image.of(rest);
  }

  /** Returns an item's expected index entry, or empty if the item does not belong in the index. */
  public Optional<Map<String, String>> entryOf(IndexModel index, Map<String, String> item) {
    for (Map.Entry<String, String> key : index.keys().entrySet()) {
      String value = item.get(key.getKey());
      if (value == null || !Values.type(value).equals(key.getValue())) {
        return Optional.empty();
      }
    }
    Map<String, String> entry = new TreeMap<>(item);
    if (index.projected() != null) {
      Set<String> kept = new TreeSet<>(index.projected());
      kept.addAll(keyAttributes());
      kept.addAll(index.keys().keySet());
      entry.keySet().retainAll(kept);
    }
    return Optional.of(entry);
  }
}
