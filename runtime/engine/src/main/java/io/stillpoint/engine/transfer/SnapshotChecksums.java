package io.stillpoint.engine.transfer;

import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.engine.write.WriteContributors;
import io.stillpoint.format.table.TableDefinition;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Computes a {@link Checksum} for each space of a snapshot, in time slices. Not thread-safe. */
public final class SnapshotChecksums {
  private static final int ENTRIES_PER_DEADLINE_CHECK = 500;

  private final TableSnapshot snapshot;
  private final TableDefinition table;
  private final Deque<Integer> remainingSpaces;
  private final Map<Integer, Checksum> checksums = new LinkedHashMap<>();
  private EntryCursor cursor;
  private int space;
  private Function<Entry, EntryKey> ownerOf;

  /**
   * Prepares the computation. The caller remains responsible for closing the snapshot.
   *
   * @param spaces the spaces to read, with the items last: reading the last item ends the snapshot
   */
  public SnapshotChecksums(TableSnapshot snapshot, TableDefinition table, List<Integer> spaces) {
    this.table = table;
    this.snapshot = snapshot;
    this.remainingSpaces = new ArrayDeque<>(spaces);
  }

  /** Returns the checksums by space number. They are final once {@link #read} returns true. */
  public Map<Integer, Checksum> bySpace() {
    return checksums;
  }

  /** Returns the number of entries checksummed so far. */
  public long count() {
    return checksums.values().stream().mapToLong(Checksum::count).sum();
  }

  /**
   * Reads entries until the snapshot is exhausted or the time slice ends.
   *
   * @param excluded keys to skip; the entries that an excluded item owns are skipped too
   * @return true if all spaces have been read
   */
  public boolean read(Set<EntryKey> excluded, Deadline until) {
    while (!until.hasPassed()) {
      if (cursor == null) {
        if (remainingSpaces.isEmpty()) {
          return true;
        }
        space = remainingSpaces.remove();
        cursor = BulkCopy.open(snapshot, space);
        ownerOf = WriteContributors.owners(table, space);
        checksums.put(space, new Checksum());
      }
      Checksum checksum = checksums.get(space);
      for (int i = 0; i < ENTRIES_PER_DEADLINE_CHECK && cursor != null; i++) {
        Entry entry = cursor.next();
        if (entry == null) {
          cursor.close();
          cursor = null;
        } else if (!excluded.contains(ownerOf.apply(entry))) {
          checksum.add(entry);
        }
      }
    }
    return cursor == null && remainingSpaces.isEmpty();
  }
}
