package io.stillpoint.api.storage;

import io.stillpoint.api.error.LimitExceededException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * Changes that are applied all or not at all.
 *
 * @param writeId fresh for each attempt, also of the same changes
 * @param tables every table that a change names, at the revision it was planned under
 * @param changes at least one; no two for the same entry
 */
public record Batch(WriteId writeId, List<TableRevision> tables, List<Change> changes) {
  public Batch {
    Objects.requireNonNull(writeId, "writeId");
    tables = List.copyOf(tables);
    changes = List.copyOf(changes);
    if (changes.isEmpty()) {
      throw new IllegalArgumentException("a batch has at least one change");
    }
    for (Change change : changes) {
      requireFenced(tables, change.table());
    }
  }

  /** Keys and values, in bytes: what {@code maxBatchBytes} counts. */
  public long bytes() {
    return changes.stream().mapToLong(Change::bytes).sum();
  }

  /**
   * Lets a batch through that an instance can take.
   *
   * @throws LimitExceededException if it cannot
   */
  public void requireWithin(int maxEntries, long maxBytes) {
    if (changes.size() > maxEntries || bytes() > maxBytes) {
      throw new LimitExceededException(
          "a batch of "
              + changes.size()
              + " entries and "
              + bytes()
              + " bytes; the limits are "
              + maxEntries
              + " and "
              + maxBytes);
    }
  }

  /**
   * Judges every expectation: what the batch comes to if its changes are made now, or why they may
   * not be.
   *
   * @param current looks up what is there, null if nothing, in the state that the batch changes
   * @return {@link CommitOutcome.Applied} with the old entries that are wanted, for the caller to
   *     make true; or {@link CommitOutcome.Mismatch}
   */
  public CommitOutcome evaluate(Function<Change, Entry> current) {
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

  /** A change of a table that the batch does not name would escape the fence. */
  private static void requireFenced(List<TableRevision> tables, TableId table) {
    for (TableRevision fenced : tables) {
      if (fenced.table().equals(table)) {
        return;
      }
    }
    throw new IllegalArgumentException("a change of table " + table + ", which is not fenced");
  }
}
