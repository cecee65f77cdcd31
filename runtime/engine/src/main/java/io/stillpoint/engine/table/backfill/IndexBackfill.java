package io.stillpoint.engine.table.backfill;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.engine.catalog.index.ExpiryIndex;
import io.stillpoint.engine.catalog.index.IndexEntries;
import io.stillpoint.engine.item.write.Commits;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.engine.job.transfer.Watermark;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TimeToLive;
import io.stillpoint.protocol.model.StoredItem;
import io.stillpoint.support.concurrent.BatchSizer;
import io.stillpoint.support.concurrent.Stages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Writes the entries of a new secondary or expiry index for the items that existed before the index
 * did.
 *
 * <p>Writers maintain an index from the revision that added it, so only items not written since
 * then lack an entry. The backfill scans the table and puts each entry in a batch that is
 * conditional on the item's write ID. If a client has changed the item, the batch has no effect and
 * is retried with the current item. A batch covers at most {@value #ITEMS_PER_BATCH} items.
 *
 * <p>Each step writes the entries of one page and is idempotent. The scan position only saves work:
 * restarting, or running two backfills at once, gives the same result. Every batch raises a {@link
 * Watermark}, and the scan restarts if the database has lost one of them.
 *
 * <p>Not thread-safe, except where noted.
 */
final class IndexBackfill {
  static final int ITEMS_PER_BATCH = 25;

  private static final int PAGE_ENTRIES = 200;
  private static final long PAGE_BYTES = 1 << 20;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** How long a step may skip pages. Short enough not to make the pages smaller. */
  private static final Duration SKIP_DURATION = BatchSizer.TARGET.dividedBy(2);

  private final BackendDirectory backends;
  private final String instance;
  private final TableId table;
  private final int space;
  private final int pageEntries;
  private @Nullable EntryKey nextKey;

  /** The value to which the last batch raised the stored watermark. */
  private long watermark;

  /** How many index entries the last step found in place already. */
  private long entriesFound;

  private @Nullable TableInfo lastRead;
  private final AtomicLong scanned = new AtomicLong();

  /** The result of one step. */
  enum Step {
    /** More items remain to be scanned. */
    MORE,
    /** Every item is in the index. */
    COMPLETE,
    /** The table or index was deleted, or the index no longer needs a backfill. */
    OBSOLETE
  }

  /** Creates a backfill of the index stored in {@code space}. */
  IndexBackfill(BackendDirectory backends, String instance, TableId table, int space) {
    this(backends, instance, table, space, PAGE_ENTRIES);
  }

  IndexBackfill(
      BackendDirectory backends, String instance, TableId table, int space, int pageEntries) {
    this.backends = backends;
    this.instance = instance;
    this.table = table;
    this.space = space;

    this.pageEntries = pageEntries;
  }

  /**
   * Continues from saved values of {@link #nextKey}, {@link #watermark} and {@link #itemsScanned}.
   */
  void resumeAt(@Nullable EntryKey key, long reached, long items) {
    scanned.set(items);
    nextKey = key;
    watermark = reached;
  }

  long watermark() {
    return watermark;
  }

  /**
   * Returns the stored watermark. If that shows lost commits, restarts the scan and returns empty.
   */
  Optional<Watermark> checkWatermark(StorageEngine storage, StoredTable stored) {
    Watermark found = Watermark.read(storage, stored.at(), "backfill/" + space, "", deadline());
    if (found.value() >= watermark) {
      return Optional.of(found);
    }
    resumeAt(null, 0, 0);
    return Optional.empty();
  }

  /**
   * Returns whether the scan is among items that clients wrote after the index was added. The sign
   * is that the last step found a whole page of index entries in place.
   */
  boolean isFollowingWriters() {
    return entriesFound >= pageEntries;
  }

  /** Returns the item key at which the scan resumes, or null at the start. */
  @Nullable EntryKey nextKey() {
    return nextKey;
  }

  /** Returns the table as the last step saw it, or null before the first step. */
  @Nullable TableInfo table() {
    return lastRead;
  }

  /** Returns the number of items scanned so far. Thread-safe. */
  long itemsScanned() {
    return scanned.get();
  }

  /**
   * Backfills one page of items. A failed step can be retried.
   *
   * @throws io.stillpoint.protocol.error.ServiceException if the instance is unavailable
   * @throws io.stillpoint.api.error.StorageException if a backend call fails
   */
  Step step() {
    try (Lease<StorageEngine> lease = backends.lease(instance)) {
      StorageEngine storage = lease.service();
      Optional<StoredTable> stored = storage.describe(table, deadline());
      if (stored.isEmpty() || stored.get().state() != TableState.LIVE) {
        return Step.OBSOLETE;
      }
      TableDefinition definition = TableDocument.decode(stored.get().document());
      Optional<IndexDefinition> index =
          definition.indexes().stream()
              .filter(i -> i.space() == space && i.status() == IndexStatus.CREATING)
              .findFirst();
      Optional<TimeToLive> ttl =
          definition.setting(TimeToLive.SETTING).filter(t -> t.space() == space && t.backfilling());
      if (index.isEmpty() && ttl.isEmpty()) {
        return Step.OBSOLETE;
      }
      lastRead = new TableInfo(definition, definition.status(), stored.get().revision(), instance);
      UnaryOperator<Entry> derive =
          index.isPresent()
              ? item -> indexEntry(definition, index.get(), item)
              : item -> ExpiryIndex.entry(ttl.get(), item);
      Target target = new Target(storage, stored.get(), space, derive);
      BatchSizer pages = backends.batchSizers().get(instance, table, "backfill", PAGE_ENTRIES);
      int limit = Math.min(pageEntries, pages.size());
      return pages.call(limit, () -> backfillPage(target, limit));
    } catch (StaleRevisionException e) {
      // The table definition changed during this step. The next step re-reads it.
      return Step.MORE;
    }
  }

  /** Reads up to the first page that needs entries, and writes them. */
  private Step backfillPage(Target target, int limit) {
    Deadline until = Deadline.after(SKIP_DURATION);
    EntryKey from = nextKey;
    long read = 0;
    entriesFound = 0;
    Page page;
    List<Entry> items;
    do {
      page = readPage(target, from, limit);
      items = withoutIndexed(target, page.entries());
      read += page.entries().size();
      if (!page.entries().isEmpty()) {
        from = page.entries().get(page.entries().size() - 1).key().next();
      }
    } while (items.isEmpty() && page.more() && !until.hasPassed());
    // If all items were skipped, an empty batch still raises the watermark for them.
    boolean skippedAll = read > 0 && items.isEmpty();
    if (skippedAll && !putEntries(target, List.of())) {
      return Step.MORE;
    }
    for (int i = 0; i < items.size(); i += ITEMS_PER_BATCH) {
      if (!putEntries(target, items.subList(i, Math.min(items.size(), i + ITEMS_PER_BATCH)))) {
        return Step.MORE;
      }
    }
    scanned.addAndGet(read);
    if (!page.more()) {
      return Step.COMPLETE;
    }
    nextKey = from;
    return Step.MORE;
  }

  private static Page readPage(Target target, @Nullable EntryKey from, int limit) {
    RangeRequest request =
        new RangeRequest(
            target.stored().at(),
            Spaces.ITEMS,
            new KeyRange.OfSpace(from, null),
            limit,
            PAGE_BYTES,
            Fetch.VALUES,
            true);
    return Stages.await(target.storage().range(request, deadline()));
  }

  /**
   * Omits items that need no entry, or have it already. That lets the scan overtake clients who
   * append ascending keys, which it could not do at the pace of its commits.
   */
  private List<Entry> withoutIndexed(Target target, List<Entry> items) {
    // A page whose first item lacks its entry is probably old, and not worth more lookups.
    return items.isEmpty() || !lackingEntries(target, items.subList(0, 1)).isEmpty()
        ? items
        : lackingEntries(target, items);
  }

  /** Returns the items whose index entry is missing or outdated, and counts those in place. */
  private List<Entry> lackingEntries(Target target, List<Entry> items) {
    List<Entry> owners = new ArrayList<>();
    List<Entry> expected = new ArrayList<>();
    for (Entry item : items) {
      Entry entry = target.derive().apply(item);
      if (entry != null) {
        owners.add(item);
        expected.add(entry);
      }
    }
    List<Entry> lacking = new ArrayList<>();
    new TableData(backends, LocatedTable.of(instance, target.stored()))
        .lookUp(
            space,
            expected.stream().map(Entry::key).toList(),
            (found, i) -> {
              if (found == null || !found.value().equals(expected.get(i).value())) {
                lacking.add(owners.get(i));
              }
            });
    entriesFound += owners.size() - lacking.size();
    return lacking;
  }

  /**
   * Writes the index entries of the given items in one conditional batch.
   *
   * @return false if the table definition changed or the scan was restarted
   */
  private boolean putEntries(Target target, List<Entry> items) {
    List<Entry> remaining = items;
    while (true) {
      List<Entry> planned = new ArrayList<>();
      List<Change> changes = new ArrayList<>();
      for (Entry item : remaining) {
        Change entry = target.entryOf(item);
        if (entry != null) {
          planned.add(item);
          changes.add(
              Change.check(
                  target.stored().id(),
                  Spaces.ITEMS,
                  item.key(),
                  Expectation.writtenBy(item.writeId())));
          changes.add(entry.ownedBy(item.key()));
        }
      }
      // Commit even without entries: a restore could bring back versions that need one.
      Optional<Watermark> stored = checkWatermark(target.storage(), target.stored());
      if (stored.isEmpty()) {
        return false;
      }
      long raised = stored.get().value() + 1;
      changes.add(stored.get().raiseTo(raised));
      CommitOutcome outcome =
          Commits.commit(
              target.storage(),
              new Batch(WriteId.fresh(), List.of(target.stored().at()), changes),
              deadline());
      if (outcome instanceof CommitOutcome.Applied) {
        watermark = raised;
        return true;
      } else if (outcome instanceof CommitOutcome.Mismatch mismatch) {
        remaining = currentItems(planned, mismatch);
      } else if (outcome instanceof CommitOutcome.Stale) {
        return false;
      } else if (outcome instanceof CommitOutcome.Transient) {
        throw Commits.notApplied(instance, outcome);
      } else if (outcome instanceof CommitOutcome.Unknown unknown) {
        // A late commit is harmless: it is conditional on the write IDs and the revision.
        throw new OutcomeUnknownException(unknown.reason());
      }
    }
  }

  /**
   * Replaces changed items with the versions that the mismatch reports, and omits deleted items.
   * Each item contributed two changes to the batch: a check, then a put.
   */
  private static List<Entry> currentItems(List<Entry> planned, CommitOutcome.Mismatch mismatch) {
    List<Entry> items = new ArrayList<>();
    for (int i = 0; i < planned.size(); i++) {
      CommitOutcome.Current current = mismatch.failed().get(2 * i);
      Entry item = current == null ? planned.get(i) : current.entry();
      if (item != null) {
        items.add(item);
      }
    }
    return items;
  }

  private static Deadline deadline() {
    return Deadline.after(TIMEOUT);
  }

  private static @Nullable Entry indexEntry(
      TableDefinition table, IndexDefinition index, Entry item) {
    StoredItem image = StoredItem.of(item);
    EntryKey key = IndexEntries.key(index, item.key(), image.attributes());
    return key == null
        ? null
        : new Entry(
            key,
            item.writeId(),
            IndexEntries.value(table, index, item.key(), key, image, item.writeId()));
  }

  /**
   * The index that one step writes to, at the table revision that the step has read.
   *
   * @param derive returns an item's index entry, or null if the item is not indexed
   */
  private record Target(
      StorageEngine storage, StoredTable stored, int space, UnaryOperator<Entry> derive) {
    /** Returns the change that writes an item's index entry, or null if the item is not indexed. */
    @Nullable Change entryOf(Entry item) {
      Entry entry = derive.apply(item);
      return entry == null
          ? null
          : Change.put(stored.id(), space, entry.key(), Expectation.any(), entry.value());
    }
  }
}
