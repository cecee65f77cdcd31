package io.stillpoint.api.storage;

import java.util.Collection;

/**
 * How much a space holds, perhaps not exactly.
 *
 * @param entries how many
 * @param bytes the sum of the sizes in their {@link io.stillpoint.api.storage.EntryHeader}s
 */
public record SpaceSize(long entries, long bytes) {
  /** The size of ITEMS or of an index's space, for backends that have it as whole entries. */
  public static SpaceSize of(Collection<Entry> space) {
    long bytes = space.stream().mapToLong(entry -> EntryHeader.sizeIn(entry.value())).sum();
    return new SpaceSize(space.size(), bytes);
  }
}
