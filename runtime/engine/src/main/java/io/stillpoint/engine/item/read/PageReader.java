package io.stillpoint.engine.item.read;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.index.Vectors;
import io.stillpoint.engine.item.evaluation.ItemEvaluator;
import io.stillpoint.protocol.memory.MemoryBudget;
import io.stillpoint.protocol.model.StoredItem;
import io.stillpoint.support.concurrent.Stages;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads, filters and projects one page of a query or scan. Items are parsed only for a filter or
 * projection. Single-use and not thread-safe.
 */
final class PageReader {
  private static final int UNFILTERED_ENTRIES_PER_READ = 1_000;

  private final ReadSource source;
  private final ResultSelection selection;
  private final PageSpec spec;
  private final StorageEngine storage;
  private final ReadOffloader offloader;
  private final ItemEvaluator evaluator;
  private final KeyReadLimiter limiter;
  private final CallContext context;

  /** The request's deadline. */
  private final Deadline deadline;

  private final List<ReadItem> items = new ArrayList<>();
  private final List<Long> fetchedSizes = new ArrayList<>();

  @SuppressWarnings("NullAway.Init") // Set by read(), which is called once and calls the rest.
  private PageBounds bounds;

  private boolean readsValues;
  private boolean sawLargeItem;
  private int count;
  private long scannedBytes;
  private @Nullable Entry last;

  /** The part of the range that has not been read; null at its end. */
  private @Nullable KeyRange remaining;

  /** Creates a reader, validating the projection and filter against the source. */
  PageReader(
      ReadSource source,
      PageSpec spec,
      StorageEngine storage,
      ReadOffloader offloader,
      ItemEvaluator evaluator,
      KeyReadLimiter limiter,
      CallContext context) {
    this.evaluator = evaluator;
    this.source = source;
    this.selection = ResultSelection.of(source, spec.select(), spec.filter(), spec.projection());
    this.readsValues = selection.needsValues(source);
    this.spec = spec;
    this.storage = storage;
    this.offloader = offloader;
    this.limiter = limiter;
    this.context = context;
    this.deadline = context.deadline();
  }

  /** Reads from the start of a range until the page is full. A null range yields an empty page. */
  CompletionStage<ItemPage> read(@Nullable KeyRange range, MemoryBudget.Reservation memory) {
    bounds = new PageBounds(spec.limit(), readsValues ? memory : null);
    remaining = range;
    KeyRange.Segment segment = range == null ? null : range.segment();
    CompletionStage<Void> reserved =
        readsValues
            ? offloader.reservePage(memory, deadline)
            : CompletableFuture.completedFuture(null);
    return reserved
        .thenCompose(held -> segment == null ? fill(deadline) : fillSegment(segment))
        .thenCompose(filled -> {
          if (!mayHaveEndedEarly()) {
            return Stages.completed(toPage(range, segment));
          }
          PageReader again =
              new PageReader(source, spec, storage, offloader, evaluator, limiter, context);
          again.readsValues = true;
          return again.read(range, memory);
        });
  }

  /**
   * Returns whether a count ended only by its estimate of large items, which needs their values.
   */
  private boolean mayHaveEndedEarly() {
    return !readsValues
        && sawLargeItem
        && bounds.size() >= PageBounds.MAX_PAGE_BYTES
        && scannedBytes < PageBounds.MAX_PAGE_BYTES;
  }

  private ItemPage toPage(@Nullable KeyRange range, KeyRange.@Nullable Segment segment) {
    boolean single = range instanceof KeyRange.OfPartition && source.hasSingleItemPartitions();
    boolean more = !single && (bounds.isFull() || remaining != null);
    return new ItemPage(
        selection.countOnly() ? null : items,
        count,
        bounds.scanned(),
        more && last != null
            ? SegmentMarker.mark(PaginationKeys.fromEntry(source, last), last.key(), segment)
            : null,
        source.table().definition(),
        source.index(),
        scannedBytes,
        bounds.size(),
        fetchedSizes);
  }

  /** Adds the remaining entries until the page is full. Backend calls end at the given limit. */
  private CompletionStage<Void> fill(Deadline backendLimit) {
    Deadline halfway = halfway(backendLimit);
    return Stages.loop(() -> {
      // A short page lets the client progress through a range of mostly deleted entries.
      if (remaining == null || bounds.isFull() || (last != null && halfway.hasPassed())) {
        return Stages.completed(false);
      }
      return readNext(bounds.remainingEntries(), null, backendLimit);
    });
  }

  /**
   * Adds the entries of a segment. A backend without a segment index must skip the other segments,
   * and reports no position if it runs out of time. The engine then takes over, so that every
   * request makes progress.
   */
  private CompletionStage<Void> fillSegment(KeyRange.Segment segment) {
    long quarter = deadline.remainingNanos() / 4;
    Deadline backendLimit = new Deadline(deadline.nanoTime() - 2 * quarter);
    Deadline stop = new Deadline(deadline.nanoTime() - quarter);

    return Stages.recover(
        fill(backendLimit),
        failure -> {
          // A failure long before the limit is not a timeout.
          if (!(failure instanceof TransientException) || backendLimit.remainingNanos() > quarter) {
            throw failure;
          }
          return filterSegment(segment, stop);
        });
  }

  /** Reads all segments and keeps one, until the page is full or {@code stop} has passed. */
  private CompletionStage<Void> filterSegment(KeyRange.Segment segment, Deadline stop) {
    remaining = new KeyRange.OfSpace(((KeyRange.OfSpace) requireNonNull(remaining)).from(), null);
    return Stages.loop(() ->
        readNext(UNFILTERED_ENTRIES_PER_READ, segment, deadline)
            .thenApply(more -> more && !stop.hasPassed()));
  }

  /**
   * Adds one backend page, and yields whether to read another.
   *
   * @param only the segment whose entries to keep, or null to keep all
   */
  private CompletionStage<Boolean> readNext(
      int limit, KeyRange.@Nullable Segment only, Deadline backendLimit) {
    return storage
        .range(request(requireNonNull(remaining), limit), backendLimit)
        .thenCompose(page -> {
          List<Entry> kept =
              only == null
                  ? page.entries()
                  : page.entries().stream().filter(entry -> only.contains(entry.key())).toList();
          if (!bounds.tryCover(ReadOffloader.storedBytes(kept))) {
            return Stages.completed(false);
          }
          return selection.fetchesItems() && !kept.isEmpty()
              ? fetchAndAdvance(page, kept, backendLimit)
              : evaluate(
                  kept,
                  () -> {
                    addEntries(kept);
                    return advance(page);
                  });
        });
  }

  private CompletionStage<Boolean> fetchAndAdvance(
      Page page, List<Entry> kept, Deadline backendLimit) {
    return new BaseItemFetcher(source, spec.consistent(), storage, limiter, bounds)
        .fetch(kept, backendLimit)
        .thenCompose(fetched ->
            fetched.isEmpty()
                ? Stages.completed(false)
                : evaluate(fetched, () -> addFetched(page, kept, fetched)));
  }

  private CompletionStage<Boolean> evaluate(List<Entry> entries, Supplier<Boolean> step) {
    String account = source.table().definition().account();
    return evaluator.run(
        account, deadline, ReadOffloader.storedBytes(entries), selection.weight(), step);
  }

  private static Deadline halfway(Deadline end) {
    return new Deadline(end.nanoTime() - end.remainingNanos() / 2);
  }

  /** Adds the items of the first entries, and returns whether to read on after those. */
  private boolean addFetched(Page page, List<Entry> kept, List<Entry> fetched) {
    Deadline halfway = halfway(deadline);
    List<Entry> entries = kept.subList(0, fetched.size());
    Page covered = entries.size() == kept.size() ? page : new Page(entries, true);
    List<FetchedPage.Row> rows =
        new FetchedPage(source, requireNonNull(remaining), covered, entries, fetched).rows();
    for (int i = 0; i < rows.size() && !bounds.isFull(); i++) {
      FetchedPage.Row row = rows.get(i);
      fetchedSizes.add(billedSize(row.item()));
      add(row.entry(), row.item(), EntryHeader.read(row.entry().value()).size());
      endIfSlow(halfway);
    }
    return advance(covered);
  }

  private boolean advance(Page page) {
    if (bounds.isFull() || !page.more()) {
      remaining = null;
      return false;
    }
    last = page.entries().getLast();
    remaining = after(remaining, last);
    return true;
  }

  private RangeRequest request(KeyRange range, int entries) {
    return new RangeRequest(
        source.table().at(),
        source.space(),
        range,
        entries,
        bounds.remainingBytes(),
        readsValues ? Fetch.VALUES : Fetch.HEADERS,
        spec.consistent());
  }

  /** Returns the part of a range that follows an entry. */
  static KeyRange after(@Nullable KeyRange range, Entry last) {
    if (range instanceof KeyRange.OfPartition p) {
      return new KeyRange.OfPartition(
          p.partition(),
          p.backwards() ? p.sorts().before(last.key().sort()) : p.sorts().after(last.key().sort()),
          p.backwards());
    }
    return new KeyRange.OfSpace(
        last.key().next(), ((KeyRange.OfSpace) requireNonNull(range)).segment());
  }

  private void addEntries(List<Entry> entries) {
    Deadline halfway = halfway(deadline);
    for (int i = 0; i < entries.size() && !bounds.isFull(); i++) {
      StoredItem item = source.item(entries.get(i));
      add(entries.get(i), item, readsValues && !source.isIndex() ? billedSize(item) : item.size());
      endIfSlow(halfway);
    }
  }

  private long billedSize(StoredItem item) {
    return context.reportsCapacity()
        ? Vectors.billedSize(source.table().definition(), item)
        : item.size();
  }

  /** Ends the page while the next item still has as much time as the earlier ones have taken. */
  private void endIfSlow(Deadline halfway) {
    if (selection.weight() > 0 && halfway.hasPassed()) {
      bounds.end();
    }
  }

  private void add(Entry entry, StoredItem item, long entrySize) {
    last = entry;
    // Bound the page by item size: a page of tiny index entries could otherwise fetch gigabytes.
    boolean large = item.size() >= PageCharge.LARGE_ITEM_BYTES;
    sawLargeItem |= large;
    int sortKeyBytes = entry.key().sort().length();
    long storedBytes =
        (long) entry.key().partition().length() + sortKeyBytes + entry.value().length();
    bounds.add(
        PageCharge.of(item.size(), sortKeyBytes, large && readsValues ? item.json() : null),
        storedBytes);
    scannedBytes += entrySize;
    if (selection.filter() == null || selection.filter().test(item.json(), deadline)) {
      count++;
      if (!selection.countOnly()) {
        items.add(ReadItem.of(item, selection.projection(), deadline));
      }
    }
  }
}
