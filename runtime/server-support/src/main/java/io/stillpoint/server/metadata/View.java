package io.stillpoint.server.metadata;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.support.concurrent.Stages;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the metadata table at one revision. Methods block, and throw {@link Conflict}
 * once the table has another revision. Immutable.
 */
record View(StorageEngine storage, TableRevision table, Header header)
    implements Transaction.Source {
  /** The most keys in a read, and entries in a load. */
  private static final int MAX_ENTRIES = 100;

  private static final int MAX_PAGE = 1_000;
  private static final long MAX_BYTES = 1 << 20;

  static View of(StorageEngine storage, StoredTable table) {
    return new View(storage, table.at(), Header.decode(table.document()));
  }

  @Override
  public Map<Key, Stored> read(List<Key> keys, Deadline deadline) {
    Map<Key, Stored> found = fetch(keys, deadline);
    if (!found.keySet().containsAll(keys)) {
      requireAnchor(deadline);
    }
    return found;
  }

  private Map<Key, Stored> fetch(List<Key> keys, Deadline deadline) {
    Map<Key, Stored> found = new HashMap<>();
    for (int from = 0; from < keys.size(); from += MAX_ENTRIES) {
      List<Key> some = keys.subList(from, Math.min(keys.size(), from + MAX_ENTRIES));
      List<ReadKey> addresses =
          some.stream()
              .map(key -> new ReadKey(table.table(), Spaces.ITEMS, key.toEntryKey(header)))
              .toList();
      List<@Nullable Entry> entries =
          fenced(() -> Stages.await(storage.readEach(List.of(table), addresses, true, deadline)));
      for (int i = 0; i < some.size(); i++) {
        Entry entry = entries.get(i);
        if (entry != null) {
          found.put(some.get(i), Stored.of(some.get(i), entry));
        }
      }
    }
    return found;
  }

  /** Confirms that what a read has not found is really absent. */
  private void requireAnchor(Deadline deadline) {
    if (fetch(List.of(Key.ANCHOR), deadline).isEmpty()) {
      throw StoreLostException.error("has been emptied");
    }
  }

  @Override
  public List<Stored> scan(Key first, int limit, Deadline deadline) {
    Bytes partition = first.toEntryKey(header).partition();
    SortRange sorts = new SortRange(first.sort(), null);
    List<Stored> found = new ArrayList<>();
    while (found.size() < limit) {
      KeyRange range = new KeyRange.OfPartition(partition, sorts, false);
      Page page = page(range, Math.min(MAX_PAGE, limit - found.size()), deadline);
      for (Entry entry : page.entries()) {
        found.add(Stored.of(new Key(first.kind(), first.name(), entry.key().sort()), entry));
        sorts = sorts.after(entry.key().sort());
      }
      if (!page.more()) {
        requireAnchor(deadline);
        break;
      }
    }
    return found;
  }

  /** Returns every entry of the table, including those that earlier contents have left behind. */
  List<Entry> scanAll(Deadline deadline) {
    List<Entry> entries = new ArrayList<>();
    Page page;
    do {
      EntryKey from = entries.isEmpty() ? null : entries.getLast().key().next();
      page = page(new KeyRange.OfSpace(from, null), MAX_PAGE, deadline);
      entries.addAll(page.entries());
    } while (page.more());
    requireAnchor(deadline);
    return entries;
  }

  private Page page(KeyRange range, int limit, Deadline deadline) {
    RangeRequest request =
        new RangeRequest(table, Spaces.ITEMS, range, limit, MAX_BYTES, Fetch.VALUES, true);
    return fenced(() -> Stages.await(storage.range(request, deadline)));
  }

  /** Applies a batch. A failed expectation is a {@link Conflict} too. */
  void commit(List<Change> changes, Deadline deadline) {
    CommitOutcome outcome;
    try {
      outcome =
          Stages.await(
              storage.commit(new Batch(WriteId.fresh(), List.of(table), changes), deadline));
    } catch (TransientException e) {
      // An interrupt ends only the wait.
      throw Thread.currentThread().isInterrupted()
          ? new OutcomeUnknownException("Interrupted while changing the metadata store.", e)
          : e;
    }
    if (outcome instanceof CommitOutcome.Transient rejected) {
      throw new TransientException(rejected.reason());
    } else if (outcome instanceof CommitOutcome.Unknown unknown) {
      throw new OutcomeUnknownException(unknown.reason());
    } else if (!(outcome instanceof CommitOutcome.Applied)) {
      throw new Conflict();
    }
  }

  /** Writes contents that are not in use yet, together with their anchor. Not atomic. */
  void load(Header unused, Map<Key, Bytes> values, Deadline deadline) {
    Map<Key, Bytes> all = new HashMap<>(values);
    all.put(Key.ANCHOR, Bytes.EMPTY);
    List<Entry> entries = new ArrayList<>();
    long bytes = 0;
    for (Map.Entry<Key, Bytes> each : all.entrySet()) {
      if (entries.size() == MAX_ENTRIES || bytes >= MAX_BYTES) {
        load(entries, deadline);
        entries = new ArrayList<>();
        bytes = 0;
      }
      EntryKey key = each.getKey().toEntryKey(unused);
      entries.add(new Entry(key, WriteId.fresh(), Stored.toEntryValue(key, each.getValue())));
      bytes += each.getValue().length();
    }
    load(entries, deadline);
  }

  private void load(List<Entry> entries, Deadline deadline) {
    try {
      storage.load(table, Spaces.ITEMS, entries, deadline);
    } catch (StaleRevisionException e) {
      throw new Conflict();
    }
  }

  /** Replaces the header, which fences this view on all servers, and returns the new view. */
  View alter(Header next, Deadline deadline) {
    return of(
        storage,
        fenced(() ->
            storage.alter(table.table(), table.revision(), next.encode(), Set.of(), deadline)));
  }

  private static <T> T fenced(Supplier<T> call) {
    try {
      return call.get();
    } catch (StaleRevisionException | TableNotFoundException | TableInUseException e) {
      throw new Conflict();
    } catch (TransientException e) {
      throw reportsDamage(e) ? StoreLostException.error("is damaged") : e;
    }
  }

  /** Follows the causes to their root, because the engine wraps a backend's exceptions. */
  private static boolean reportsDamage(Throwable failure) {
    Throwable cause = failure.getCause();
    return cause == null ? failure instanceof InternalException : reportsDamage(cause);
  }
}
