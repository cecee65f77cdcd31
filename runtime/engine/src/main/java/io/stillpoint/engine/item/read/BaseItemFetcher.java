package io.stillpoint.engine.item.read;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.format.entry.IndexEntry;
import io.stillpoint.support.concurrent.Stages;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Fetches full items from the table for entries of a local index that does not project all
 * requested attributes.
 */
record BaseItemFetcher(
    ReadSource source,
    boolean consistent,
    StorageEngine storage,
    KeyReadLimiter limiter,
    PageBounds bounds) {
  /** Limits over-reading: three large items fill a page. */
  private static final int MAX_KEYS_PER_READ = 25;

  /**
   * Reads the items of the first entries, until they fill the page, memory is short or half of the
   * time has passed. An absent item is null.
   *
   * @param entries not empty
   * @return no items if the page must end before these entries
   */
  CompletionStage<List<Entry>> fetch(List<Entry> entries, Deadline deadline) {
    Deadline halfway = new Deadline(deadline.nanoTime() - deadline.remainingNanos() / 2);
    List<Entry> items = new ArrayList<>();
    return Stages.loop(() ->
            fetchNext(entries.subList(items.size(), entries.size()), items, deadline)
                .thenApply(added ->
                    added
                        && items.size() < entries.size()
                        && ReadOffloader.storedBytes(items) < bounds.remainingBytes()
                        && !halfway.hasPassed()))
        .thenApply(done -> items);
  }

  /** Adds the items of one read, and yields false instead if memory is short. */
  private CompletionStage<Boolean> fetchNext(
      List<Entry> entries, List<Entry> items, Deadline deadline) {
    return limiter.withKeys(
        Math.min(entries.size(), MAX_KEYS_PER_READ),
        allowed ->
            read(entries.subList(0, allowed), deadline).thenApply(read -> tryAdd(read, items)));
  }

  private boolean tryAdd(List<Entry> read, List<Entry> items) {
    long bytes = ReadOffloader.storedBytes(read);
    boolean covered = items.isEmpty() ? bounds.tryCover(bytes) : bounds.tryCoverMore(bytes);
    if (covered) {
      items.addAll(read);
    }
    return covered;
  }

  private CompletionStage<List<Entry>> read(List<Entry> entries, Deadline deadline) {
    return storage.readEach(
        List.of(source.table().at()),
        entries.stream().map(entry -> itemKey(IndexEntry.read(entry.value()))).toList(),
        consistent,
        deadline);
  }

  private ReadKey itemKey(IndexEntry entry) {
    return new ReadKey(table(), Spaces.ITEMS, entry.baseKey());
  }

  private TableId table() {
    return source.table().id();
  }
}
