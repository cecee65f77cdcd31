package io.stillpoint.api.storage;

import java.util.Collection;

/**
 * The size of a space, which may be an estimate.
 *
 * @param entries the number of entries
 * @param bytes the sum of their {@link EntryHeader#size} values
 */
public record SpaceSize(long entries, long bytes) {
  /** Computes the exact size of an item or index space from all of its entries. */
  public static SpaceSize of(Collection<Entry> space) {
    long bytes = space.stream().mapToLong(entry -> EntryHeader.sizeIn(entry.value())).sum();
    return new SpaceSize(space.size(), bytes);
  }
}
