package io.stillpoint.engine.backend.guard;

import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.protocol.model.StoredItem;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Estimates for the {@link ReadQueue} how many bytes of large items a call to one instance returns.
 * Each item counts as the largest that this server has read or written in its table or index.
 * Thread-safe.
 *
 * <p>A server that has just started has seen no items. It assumes the largest possible size, and
 * halves that assumption with each key or page that it reads.
 */
final class ItemSizes {
  /** Items up to this size count as nothing, because the permits limit them well enough. */
  private static final int SMALL_BYTES = 64 * 1024;

  /** A page's own bytes are reserved beforehand, but a backend fetches a few items beyond them. */
  private static final int EXTRA_ITEMS_PER_PAGE = 4;

  private record Space(TableId table, int number) {}

  private record Size(int assumed, int largestSeen) {
    static final Size UNKNOWN = new Size(StoredItem.MAX_JSON_BYTES, 0);
    static final Size EMPTY = new Size(0, 0);

    int estimate() {
      int bytes = Math.max(assumed, largestSeen);
      return bytes > SMALL_BYTES ? bytes : 0;
    }

    Size merge(Size other) {
      return new Size(Math.min(assumed, other.assumed), Math.max(largestSeen, other.largestSeen));
    }
  }

  private final Map<Space, Size> sizes = new ConcurrentHashMap<>();

  long estimate(List<ReadKey> keys) {
    long bytes = 0;
    for (ReadKey key : keys) {
      bytes += estimate(key.table(), key.space());
    }
    return bytes;
  }

  long estimate(RangeRequest request) {
    return request.fetch() == Fetch.VALUES
        ? EXTRA_ITEMS_PER_PAGE * estimate(request.table().table(), request.space())
        : 0;
  }

  /** Omits the items that a mismatch returns, because they replace those that the writer holds. */
  long estimate(Batch batch) {
    long bytes = 0;
    for (Change change : batch.changes()) {
      bytes += change.wantOld() ? estimate(change.table(), change.space()) : 0;
    }
    return bytes;
  }

  private long estimate(TableId table, int space) {
    return (space == Spaces.ITEMS || Spaces.isIndex(space)) && !GuardedStorage.isMetadata(table)
        ? sizes.getOrDefault(new Space(table, space), Size.UNKNOWN).estimate()
        : 0;
  }

  void recordEmpty(TableId table, Set<Integer> spaces) {
    spaces.forEach(space -> sizes.merge(new Space(table, space), Size.EMPTY, Size::merge));
  }

  /** Records the result of a read, and returns it. The next two methods do the same. */
  List<Entry> record(List<ReadKey> keys, List<Entry> entries) {
    for (int i = 0; i < keys.size(); i++) {
      recordRead(keys.get(i).table(), keys.get(i).space(), length(entries.get(i)));
    }
    return entries;
  }

  Page record(RangeRequest request, Page page) {
    if (request.fetch() == Fetch.VALUES) {
      int largest = page.entries().stream().mapToInt(ItemSizes::length).max().orElse(0);
      recordRead(request.table().table(), request.space(), largest);
    }
    return page;
  }

  CommitOutcome record(Batch batch, CommitOutcome outcome) {
    for (int i = 0; i < batch.changes().size(); i++) {
      Change change = batch.changes().get(i);
      if (change.value() != null) {
        recordWrite(change.table(), change.space(), change.value().length());
      }
      if (change.wantOld() && outcome instanceof CommitOutcome.Applied applied) {
        recordRead(change.table(), change.space(), length(applied.old().get(i)));
      }
    }
    return outcome;
  }

  void recordLoad(TableId table, int space, Entry entry) {
    recordWrite(table, space, length(entry));
  }

  private void recordWrite(TableId table, int space, int bytes) {
    if (bytes > SMALL_BYTES) {
      sizes.merge(new Space(table, space), new Size(Size.UNKNOWN.assumed(), bytes), Size::merge);
    }
  }

  private void recordRead(TableId table, int number, int bytes) {
    Space space = new Space(table, number);
    Size known = sizes.getOrDefault(space, Size.UNKNOWN);
    if (known.assumed() > SMALL_BYTES || bytes > known.largestSeen()) {
      sizes.merge(space, new Size(known.assumed() / 2, bytes), Size::merge);
    }
  }

  /** Forgets the tables that no longer exist. */
  void retain(List<StoredTable> tables) {
    Set<TableId> existing = tables.stream().map(StoredTable::id).collect(Collectors.toSet());
    sizes.keySet().removeIf(space -> !existing.contains(space.table()));
  }

  private static int length(@Nullable Entry entry) {
    return entry == null ? 0 : entry.value().length();
  }
}
