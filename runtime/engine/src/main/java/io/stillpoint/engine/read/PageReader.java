package io.stillpoint.engine.read;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.EntryKey;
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

  private static final int UNFILTERED_ENTRIES_PER_READ = 1_000;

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
    KeyRange.Segment segment = range == null ? null : range.segment();
    boolean more = segment == null ? fill(range, deadline) : fillSegment(range, deadline);
    return new ItemPage(
        selection.countOnly() ? null : items,
        count,
        bounds.scanned(),
        more && last != null
            ? SegmentMarker.mark(PaginationKeys.fromEntry(source, last), last.key(), segment)
            : null,
        source.index(),
        scannedBytes,
        fetchedSizes);
  }

  /** Adds the entries of a range, and returns whether more may follow. */
  private boolean fill(KeyRange range, Deadline deadline) {
    KeyRange remaining = range;
    Deadline halfway = new Deadline(deadline.nanoTime() - deadline.remainingNanos() / 2);
    while (remaining != null && !bounds.isFull()) {
      if (last != null && halfway.hasPassed()) {
        // A short page lets the client progress through a range that is mostly deleted entries.
        return true;
      }
      Page page = storage.range(request(remaining, bounds.remainingEntries()), deadline);
      addAll(page.entries(), deadline);
      remaining = page.more() && last != null && !bounds.isFull() ? after(remaining, last) : null;
    }
    return bounds.isFull();
  }

  /**
   * Adds the entries of a segment, and returns whether more may follow. The backend skips other
   * segments faster than the engine can, but reports no position if it runs out of time. The engine
   * then takes over, so that every request makes progress.
   */
  private boolean fillSegment(KeyRange range, Deadline deadline) {
    long quarter = deadline.remainingNanos() / 4;
    Deadline backendLimit = new Deadline(deadline.nanoTime() - 2 * quarter);
    // A start in another segment means that the backend has already timed out on this gap.
    if (range.first().equals(EntryKey.LEAST) || range.segment().contains(range.first())) {
      try {
        return fill(range, backendLimit);
      } catch (TransientException e) {
        if (backendLimit.remainingNanos() > quarter) {
          // A failure this early is not a timeout.
          throw e;
        }
      }
    }
    EntryKey from = last == null ? ((KeyRange.OfSpace) range).from() : last.key().next();
    return filterSegment(
        from, range.segment(), new Deadline(deadline.nanoTime() - quarter), deadline);
  }

  /** Reads all segments and keeps one, until the page is full or {@code stop} has passed. */
  private boolean filterSegment(
      EntryKey from, KeyRange.Segment segment, Deadline stop, Deadline deadline) {
    KeyRange remaining = new KeyRange.OfSpace(from, null);
    do {
      Page page = storage.range(request(remaining, UNFILTERED_ENTRIES_PER_READ), deadline);
      List<Entry> entries = page.entries();
      addAll(entries.stream().filter(entry -> segment.contains(entry.key())).toList(), deadline);
      if (bounds.isFull() || !page.more()) {
        return bounds.isFull();
      }
      last = entries.get(entries.size() - 1);
      remaining = after(remaining, last);
    } while (!stop.hasPassed());
    return true;
  }

  private RangeRequest request(KeyRange range, int entries) {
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
