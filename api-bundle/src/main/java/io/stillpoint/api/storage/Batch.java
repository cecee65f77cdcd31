package io.stillpoint.api.storage;

import io.stillpoint.api.error.LimitExceededException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A set of changes that is applied atomically. It may span any tables of one instance.
 *
 * @param writeId unique to this attempt; a retry uses a new ID
 * @param tables the expected revision of every table that the changes refer to
 * @param changes at least one change, and at most one per entry
 */
public record Batch(WriteId writeId, List<TableRevision> tables, List<Change> changes) {
  public Batch {
    Objects.requireNonNull(writeId, "writeId");
    tables = List.copyOf(tables);
    changes = List.copyOf(changes);
    if (changes.isEmpty()) {
      throw new IllegalArgumentException("a batch must have at least one change");
    }
    for (Change change : changes) {
      requireFenced(tables, change.table());
    }
  }

  /** Returns the total size of the keys and values, which {@code maxBatchBytes} limits. */
  public long bytes() {
    long bytes = 0;
    for (Change change : changes) {
      bytes += change.bytes();
    }
    return bytes;
  }

  /**
   * Checks this batch against an instance's limits.
   *
   * @throws LimitExceededException if it has too many changes or bytes
   */
  public void requireWithin(int maxEntries, long maxBytes) {
    if (changes.size() > maxEntries || bytes() > maxBytes) {
      throw new LimitExceededException(
          "The write needs "
              + changes.size()
              + " entries and "
              + bytes()
              + " bytes in one batch, but the instance's limits are "
              + maxEntries
              + " entries and "
              + maxBytes
              + " bytes. Index entries count toward the limits. Write fewer or smaller items at once.");
    }
  }

  /**
   * Evaluates all expectations without changing anything. The backend must prevent concurrent
   * writes to the entries until it has applied the changes.
   *
   * @param current returns the stored entry for a change, or null if there is none
   * @return {@link CommitOutcome.Mismatch}, or the {@link CommitOutcome.Applied} to return after
   *     applying the changes
   */
  public CommitOutcome evaluate(Function<Change, @Nullable Entry> current) {
    Map<Integer, Entry> old = new HashMap<>();
    Map<Integer, CommitOutcome.Current> failed = new HashMap<>();
    for (int i = 0; i < changes.size(); i++) {
      Change change = changes.get(i);
      Entry entry = current.apply(change);
      if (!change.expectation().isMetBy(entry)) {
        failed.put(i, new CommitOutcome.Current(entry));
      } else if (change.wantOld() && entry != null) {
        old.put(i, entry);
      }
    }
    return failed.isEmpty() ? new CommitOutcome.Applied(old) : new CommitOutcome.Mismatch(failed);
  }

  /** Rejects a change that would bypass the revision check because its table is not listed. */
  private static void requireFenced(List<TableRevision> tables, TableId table) {
    for (TableRevision fenced : tables) {
      if (fenced.table().equals(table)) {
        return;
      }
    }
    throw new IllegalArgumentException(
        "the batch changes table " + table + " but has no expected revision for it");
  }
}
