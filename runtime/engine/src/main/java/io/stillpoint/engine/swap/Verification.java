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

    /** The checksums of a space differ. */
    record Mismatch(String message) implements Result {}
  }

  private Verification(Copy source, Copy target, Predicate<Entry> needsReplication) {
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
    List<Integer> spaces = SwapContext.spaces(from.definition());
    Copy source = Copy.open(context, from, spaces);
    try {
      Verification verification =
          new Verification(source, Copy.open(context, to, spaces), needsReplication);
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
    if (!started && !readDirtyKeys()) {
      return Result.TooManyDirty.INSTANCE;
    }
    if (!source.checksums.read(dirty, until) || !target.checksums.read(dirty, until)) {
      return Result.More.INSTANCE;
    }
    for (Map.Entry<Integer, Checksum> sum : source.checksums.bySpace().entrySet()) {
      Checksum other = target.checksums.bySpace().get(sum.getKey());
      if (!sum.getValue().matches(other)) {
        return new Result.Mismatch(
            "The checksums differ in "
                + describeSpace(sum.getKey())
                + ": '"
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

  private static String describeSpace(int space) {
    return switch (space) {
      case Spaces.ITEMS -> "the items";
      case Spaces.TOKENS -> "the client request tokens";
      default -> "the index in space " + space;
    };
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
    static Copy open(SwapContext context, LocatedTable table, List<Integer> spaces) {
      TableSnapshot snapshot = context.openSnapshot(table);
      return new Copy(table.instance(), snapshot, new SnapshotChecksums(snapshot, spaces));
    }
  }
}
