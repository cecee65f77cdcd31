package io.stillpoint.engine.swap;

import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.transfer.Checksum;
import io.stillpoint.engine.transfer.SnapshotChecksums;
import io.stillpoint.engine.write.WriteContributors;
import io.stillpoint.format.table.TableDefinition;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Compares checksums of the source and the target, space by space, in time slices.
 *
 * <p>Keys that still need replication in the source's snapshot are excluded from both checksums;
 * all other entries must match. The caller must not write to the target meanwhile. Not thread-safe.
 */
final class Verification implements AutoCloseable {
  /** Bounds memory use. With more dirty keys than this, catch-up must run again first. */
  static final int MAX_DIRTY_KEYS = 20_000;

  private final LocatedTable table;
  private final Copy source;
  private final Copy target;
  private final Predicate<Entry> needsReplication;
  private final Set<EntryKey> dirty = new HashSet<>();
  private boolean started;

  /** The outcome of one time slice. */
  sealed interface Result {
    /** More entries remain to be read. */
    enum More implements Result {
      INSTANCE
    }

    /** The source has too many dirty keys for verification to start. */
    enum TooManyDirty implements Result {
      INSTANCE
    }

    /** All checksums match. */
    enum Match implements Result {
      INSTANCE
    }

    /** The checksums of a space differ, or the source has data that a swap cannot transfer. */
    record Mismatch(String message) implements Result {}
  }

  private Verification(
      LocatedTable table, Copy source, Copy target, Predicate<Entry> needsReplication) {
    this.table = table;
    this.source = source;
    this.target = target;
    this.needsReplication = needsReplication;
  }

  /**
   * Opens snapshots of the source and the target.
   *
   * @param needsReplication tests whether the target may be out of date for a dirty key
   */
  static Verification begin(
      SwapContext context, LocatedTable from, LocatedTable to, Predicate<Entry> needsReplication) {

    Copy source = Copy.open(context, from, from.definition());
    try {
      Verification verification =
          new Verification(
              from, source, Copy.open(context, to, from.definition()), needsReplication);
      source = null;
      return verification;
    } finally {
      if (source != null) {
        source.snapshot.close();
      }
    }
  }

  /** Returns the number of entries checksummed so far in both copies together. */
  long entriesRead() {
    return source.checksums.count() + target.checksums.count();
  }

  /** Continues the comparison until it is complete or the time slice ends. */
  Result read(Deadline until) {
    if (!started) {
      for (int space : table.stored().spaces()) {
        if (!WriteContributors.isClaimed(table.definition(), space) && hasEntries(space)) {
          return new Result.Mismatch(
              "Space "
                  + space
                  + " of the table holds entries that no write contributor claims, so the swap"
                  + " would lose them. Use the Stillpoint version that wrote them.");
        }
      }
      if (!readDirtyKeys()) {
        return Result.TooManyDirty.INSTANCE;
      }
    }
    if (!source.checksums.read(dirty, until) || !target.checksums.read(dirty, until)) {
      return Result.More.INSTANCE;
    }
    for (Map.Entry<Integer, Checksum> sum : source.checksums.bySpace().entrySet()) {
      Checksum other = target.checksums.bySpace().get(sum.getKey());
      if (!sum.getValue().matches(other)) {
        return new Result.Mismatch(
            "The checksums differ in the "
                + WriteContributors.describe(table.definition(), sum.getKey())
                + " (space "
                + sum.getKey()
                + "): '"
                + source.instance
                + "' has "
                + sum.getValue().count()
                + " unchanged entries with checksum "
                + sum.getValue().value().toString(16)
                + "; '"
                + target.instance
                + "' has "
                + other.count()
                + " with checksum "
                + other.value().toString(16)
                + ".");
      }
    }
    return Result.Match.INSTANCE;
  }

  /**
   * Returns whether the source has entries in a space. Every table has reserved spaces that are
   * normally empty.
   */
  private boolean hasEntries(int space) {
    try (EntryCursor cursor = source.snapshot.entries(space)) {
      return cursor.next() != null;
    }
  }

  /** Loads the keys to exclude. Returns false if there are too many. */
  private boolean readDirtyKeys() {
    started = true;
    try (EntryCursor cursor = source.snapshot.entries(Spaces.DIRTY)) {
      for (Entry entry = cursor.next(); entry != null; entry = cursor.next()) {
        if (needsReplication.test(entry)) {
          if (dirty.size() == MAX_DIRTY_KEYS) {
            return false;
          }
          dirty.add(entry.key());
        }
      }
    }
    return true;
  }

  @Override
  public void close() {
    source.snapshot.close();
    target.snapshot.close();
  }

  /** The source or the target, with its snapshot and running checksums. */
  private record Copy(String instance, TableSnapshot snapshot, SnapshotChecksums checksums) {
    static Copy open(SwapContext context, LocatedTable table, TableDefinition definition) {
      List<Integer> spaces = WriteContributors.swappedSpaces(definition);
      TableSnapshot snapshot = context.openSnapshot(table);
      return new Copy(
          table.instance(), snapshot, new SnapshotChecksums(snapshot, definition, spaces));
    }
  }
}
