package io.stillpoint.engine.item.write;

import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.format.table.TableDefinition;
import java.util.List;
import java.util.function.ObjIntConsumer;

/**
 * Derives additional changes from item writes. The derived changes commit in the same batch as the
 * items. Implementations are stateless and are listed in {@link WriteContributors}.
 */
interface WriteContributor {
  /** How a swap or a backup treats a contributor's entries. */
  enum Treatment {
    /** The entries are transferred unchanged. Each must be stored under its owner's key. */
    COPY,
    /** The entries are a function of the items, which {@link WriteContributor#derive} computes. */
    DERIVE,
    /** The entries are not transferred. */
    SKIP
  }

  /**
   * Describes a contributor's data.
   *
   * @param name a plural noun for messages, such as "index entries"
   */
  record Descriptor(String name, Treatment swap, Treatment backup) {}

  Descriptor descriptor();

  /**
   * Returns the spaces of a table that this contributor claims. No other contributor writes to
   * them.
   */
  List<Integer> spaces(TableDefinition table);

  /** Returns the {@link #spaces} that are neither being backfilled nor being deleted. */
  default List<Integer> completeSpaces(TableDefinition table) {
    return spaces(table);
  }

  /**
   * Returns whether every write to a table must read the old item first, which rules out blind
   * writes.
   */
  default boolean needsOldImage(TableDefinition table) {
    return false;
  }

  /** Returns the owner of a stored entry: the key that was passed to {@link WritePlan#add}. */
  default EntryKey ownerOf(Entry entry) {
    return entry.key();
  }

  /**
   * Passes each entry that a stored item implies, and its space, to {@code out}. Required for
   * DERIVE.
   */
  default void derive(TableDefinition table, Entry item, ObjIntConsumer<Entry> out) {}

  /** Adds the derived changes to a plan. Runs once per attempt and must not block. */
  void contribute(WritePlan plan);
}
