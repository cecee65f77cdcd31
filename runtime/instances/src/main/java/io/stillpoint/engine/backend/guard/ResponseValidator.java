package io.stillpoint.engine.backend.guard;

import io.stillpoint.api.backend.ScanOrder;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Validates a backend response against its request. Each method returns null for a valid response,
 * or else a {@link ContractViolation#description}.
 *
 * @param order the order in which the instance scans a whole space
 */
record ResponseValidator(ScanOrder order) {
  private static final String OTHER_TABLE = "answered about another table than was requested";

  @Nullable String violation(List<ReadKey> request, List<Entry> response) {
    if (response == null || response.size() != request.size()) {
      return "returned "
          + (response == null ? "null" : response.size() + " entries")
          + " for a read of "
          + request.size()
          + " keys";
    }
    for (int i = 0; i < request.size(); i++) {
      Entry entry = response.get(i);
      if (entry != null && !entry.key().equals(request.get(i).key())) {
        return "returned a key that was not requested";
      }
    }
    return null;
  }

  @Nullable String violation(RangeRequest request, Page page) {
    if (page == null) {
      return "returned null for a range";
    }
    List<Entry> entries = page.entries();
    if (entries.isEmpty()) {
      return page.more() ? "returned an empty page although more entries remain" : null;
    }
    if (entries.size() > request.maxEntries()) {
      return "returned "
          + entries.size()
          + " entries although only "
          + request.maxEntries()
          + " were requested";
    }
    KeyRange range = request.range();
    if (range instanceof KeyRange.OfSpace && order == ScanOrder.TOKEN) {
      return null;
    } else if (!isOrdered(entries, range.backwards())) {
      return "returned a range out of order";
    }
    return isWithin(range, entries.get(0)) && isWithin(range, entries.getLast())
        ? null
        : "returned an entry outside the requested range";
  }

  @Nullable String violation(TableId request, Optional<StoredTable> response) {
    if (response == null) {
      return "returned null for a table";
    }
    return response.isEmpty() || response.get().id().equals(request) ? null : OTHER_TABLE;
  }

  @Nullable String violation(NewTable request, StoredTable created) {
    return created != null
            && created.id().equals(request.id())
            && created.account().equals(request.account())
            && created.name().equals(request.name())
        ? null
        : OTHER_TABLE;
  }

  @Nullable String violation(TableRevision before, StoredTable altered) {
    if (altered == null || !altered.id().equals(before.table())) {
      return OTHER_TABLE;
    }
    return altered.revision() > before.revision()
        ? null
        : "altered a table without raising its revision";
  }

  @Nullable String violation(Batch batch, CommitOutcome outcome) {
    boolean possible = true;
    if (outcome instanceof CommitOutcome.Applied applied) {
      for (Map.Entry<Integer, Entry> old : applied.old().entrySet()) {
        Change change = changeOf(batch, old.getKey(), old.getValue());
        possible &=
            change != null && change.wantOld() && change.expectation().isMetBy(old.getValue());
      }
    } else if (outcome instanceof CommitOutcome.Mismatch mismatch) {
      possible = !mismatch.failed().isEmpty();
      for (Map.Entry<Integer, CommitOutcome.Current> failed : mismatch.failed().entrySet()) {
        Entry current = failed.getValue().entry();
        Change change = changeOf(batch, failed.getKey(), current);
        possible &= change != null && mayHaveFailed(change, current);
      }
    } else if (outcome instanceof CommitOutcome.Stale stale) {
      possible = batch.tables().stream().anyMatch(table -> table.table().equals(stale.table()));
    }
    return possible ? null : "answered a commit with an outcome that contradicts the batch";
  }

  /** Returns the change at an index, or null if there is none or the entry has another key. */
  private static @Nullable Change changeOf(Batch batch, int index, @Nullable Entry entry) {
    if (index < 0 || index >= batch.changes().size()) {
      return null;
    }
    Change change = batch.changes().get(index);
    return entry == null || entry.key().equals(change.key()) ? change : null;
  }

  /**
   * A backend may read the current entry only after the expectation has failed. By then the entry
   * can be absent again, and a queue's entry can have reappeared.
   */
  private static boolean mayHaveFailed(Change change, @Nullable Entry current) {
    return !change.expectation().isMetBy(current)
        || change.expectation() instanceof Expectation.Absent
        || (change.expectation() instanceof Expectation.WrittenBy
            && Spaces.isQueue(change.space()));
  }

  private static boolean isWithin(KeyRange range, Entry entry) {
    EntryKey end = range.end();
    return entry.key().compareTo(range.first()) >= 0
        && (end == null || entry.key().compareTo(end) < 0);
  }

  private static boolean isOrdered(List<Entry> entries, boolean backwards) {
    EntryKey last = null;
    for (Entry entry : entries) {
      EntryKey key = entry.key();
      if (last != null && (backwards ? key.compareTo(last) >= 0 : key.compareTo(last) <= 0)) {
        return false;
      }
      last = key;
    }
    return true;
  }
}
