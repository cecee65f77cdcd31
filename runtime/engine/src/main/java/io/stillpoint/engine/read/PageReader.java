package io.stillpoint.engine.read;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.memory.MemoryBudget;
import io.stillpoint.engine.model.StoredItem;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads, filters and projects one page of a query or scan. Items are parsed only for a filter or
 * projection. Single-use and not thread-safe.
 */
final class PageReader {
  /**
   * Limits over-reading when items are fetched for a local index: three large items fill a page.
   */
  private static final int MAX_FETCHES_PER_READ = 25;

  private final ReadSource source;
  private final ResultSelection selection;
  private final PageSpec spec;
  private final StorageEngine storage;
  private final List<ReadItem> items = new ArrayList<>();
  private final List<Long> fetchedSizes = new ArrayList<>();
  private PageBounds bounds;
  private int count;
  private long scannedBytes;
  private Entry last;

  /** Creates a reader, validating the projection and filter against the source. */
  PageReader(ReadSource source, PageSpec spec, StorageEngine storage) {
    this.source = source;
    this.selection = ResultSelection.of(source, spec.select(), spec.filter(), spec.projection());
    this.spec = spec;
    this.storage = storage;
  }

  /** Reads from the start of a range until the page is full. A null range yields an empty page. */
  ItemPage read(KeyRange range, MemoryBudget.Reservation memory, Deadline deadline) {
    boolean readsValues = selection.needsValues(source);
    if (readsValues) {
      memory.reserveInitial(PageBounds.MAX_PAGE_BYTES, deadline);
    }
    bounds = new PageBounds(spec.limit(), readsValues ? memory : null);
    KeyRange remaining = range;
    while (remaining != null && !bounds.isFull()) {
      Page page = storage.range(request(remaining), deadline);
      addAll(page.entries(), deadline);
      remaining = page.more() && last != null && !bounds.isFull() ? after(remaining, last) : null;
    }
    return new ItemPage(
        selection.countOnly() ? null : items,
        count,
        bounds.scanned(),
        bounds.isFull() && last != null ? PaginationKeys.fromEntry(source, last) : null,
        source.index(),
        scannedBytes,
        fetchedSizes);
  }

  private RangeRequest request(KeyRange range) {
    int entries = bounds.remainingEntries();
    return new RangeRequest(
        source.table().at(),
        source.space(),
        range,
        selection.fetchesItems() ? Math.min(entries, MAX_FETCHES_PER_READ) : entries,
        bounds.remainingBytes(),
        selection.needsValues(source) ? Fetch.VALUES : Fetch.HEADERS,
        spec.consistent());
  }

  private static KeyRange after(KeyRange range, Entry last) {
    if (range instanceof KeyRange.OfPartition p) {
      return new KeyRange.OfPartition(
          p.partition(),
          p.backwards() ? p.sorts().before(last.key().sort()) : p.sorts().after(last.key().sort()),
          p.backwards());
    }
    return new KeyRange.OfSpace(last.key().next(), ((KeyRange.OfSpace) range).segment());
  }

  private void addAll(List<Entry> entries, Deadline deadline) {
    List<StoredItem> fetched =
        selection.fetchesItems()
            ? new BaseItemFetcher(source, spec.consistent(), storage, deadline).fetch(entries)
            : null;
    for (int i = 0; i < entries.size() && !bounds.isFull(); i++) {
      last = entries.get(i);
      if (fetched == null) {
        StoredItem item = source.item(last);
        add(item, item.size());
      } else if (fetched.get(i) != null) {
        fetchedSizes.add(fetched.get(i).size());
        add(fetched.get(i), EntryHeader.read(last.value()).size());
      }
    }
  }

  private void add(StoredItem item, long entrySize) {
    // Bound the page by item size: a page of tiny index entries could otherwise fetch gigabytes.
    bounds.add(item.size());
    scannedBytes += entrySize;
    if (selection.filter() == null || selection.filter().test(item.attributes())) {
      count++;
      if (!selection.countOnly()) {
        items.add(ReadItem.of(item, selection.projection()));
      }
    }
  }
}
