package io.stillpoint.tck.history;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Describes which items and attributes a read can see.
 *
 * @param index the index name; empty for the base table
 * @param required the attributes that an item needs in order to appear in the index
 * @param attributes the projected attributes, excluding the table's key; null for all
 */
public record View(String index, Set<String> required, @Nullable Set<String> attributes) {
  /** The whole item, read from the table. */
  public static final View TABLE = new View("", Set.of(), null);
}
