package io.stillpoint.engine.table.backfill;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.JobBudget;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.engine.catalog.index.ExpiryIndex;
import io.stillpoint.engine.catalog.index.IndexEntries;
import io.stillpoint.engine.job.transfer.Pipeline;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.engine.job.transfer.Watermark;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TimeToLive;
import io.stillpoint.protocol.model.StoredItem;
import io.stillpoint.support.concurrent.BatchSizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the entries of a new secondary or expiry index for the items that existed before the index
 * did.
 *
 * <p>Writers maintain an index from the revision that added it, so only items not written since
 * then lack an entry. A {@link Pipeline} moves the {@link UnindexedItems} to an {@link IndexSink}.
 *
 * <p>Each step writes the entries of a few pages and is idempotent. The scan position only saves
 * work: restarting, or running two backfills at once, gives the same result. The scan restarts if
 * the sink's watermarks show that the database has lost a commit.
 *
 * <p>Not thread-safe, except where noted.
 */
final class IndexBackfill {
  private static final int PAGE_ENTRIES = 2_000;

  /** So many entries in place show that the scan is among the items of recent writers. */
  private static final int RUN_OF_NEW_ITEMS = 200;

  private final BackendDirectory backends;
  private final JobBudget budget;
  private final String instance;
  private final TableId table;
  private final int space;
  private final int pageEntries;
  private @Nullable EntryKey nextKey;

  /** The values to which the commits have raised the stored watermarks. */
  private List<Long> watermarks = List.of();

  /** How many index entries the last step found in place already. */
  private long entriesFound;

  private @Nullable TableInfo lastRead;
  private final AtomicLong scanned = new AtomicLong();
  private final AtomicInteger commitSize = new AtomicInteger();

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
  IndexBackfill(
      BackendDirectory backends, JobBudget budget, String instance, TableId table, int space) {
    this(backends, budget, instance, table, space, PAGE_ENTRIES);
  }

  IndexBackfill(
      BackendDirectory backends,
      JobBudget budget,
      String instance,
      TableId table,
      int space,
      int pageEntries) {
    this.backends = backends;
    this.budget = budget;
    this.instance = instance;
    this.table = table;
    this.space = space;

    this.pageEntries = pageEntries;
  }

  /**
   * Continues from saved values of {@link #nextKey}, {@link #watermarks} and {@link #itemsScanned}.
   */
  void resumeAt(@Nullable EntryKey key, List<Long> reached, long items) {
    scanned.set(items);
    nextKey = key;
    watermarks = reached;
  }

  List<Long> watermarks() {
    return watermarks;
  }

  /**
   * Returns the stored watermarks. If they show lost commits, restarts the scan and returns empty.
   */
  Optional<List<Watermark>> checkWatermark(StorageEngine storage, StoredTable stored) {
    List<Watermark> found = IndexSink.readWatermarks(storage, stored.at(), space);
    if (IntStream.range(0, watermarks.size())
        .allMatch(i -> found.get(i).value() >= watermarks.get(i))) {
      return Optional.of(found);
    }
    resumeAt(null, List.of(), 0);
    return Optional.empty();
  }

  /**
   * Returns whether the scan is among items that clients wrote after the index was added. The sign
   * is that the last step found many index entries in place.
   */
  boolean isFollowingWriters() {
    return entriesFound >= RUN_OF_NEW_ITEMS;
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
   * Backfills for about half a second at most. A failed step can be retried.
   *
   * @param alone whether no other server runs
   * @throws io.stillpoint.protocol.error.ServiceException if the instance is unavailable
   * @throws io.stillpoint.api.error.StorageException if a backend call fails
   */
  Step step(boolean alone) {
    try (Lease<StorageEngine> lease = backends.lease(instance)) {
      StorageEngine storage = lease.service();
      Optional<StoredTable> stored = storage.describe(table, TableData.defaultDeadline());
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
      Function<Entry, @Nullable Entry> derive =
          index.isPresent()
              ? item -> indexEntry(definition, index.get(), item)
              : item -> ExpiryIndex.entry(ttl.get(), item);
      TableData data =
          new TableData(backends, budget, new LocatedTable(instance, stored.get(), definition));
      return checkWatermark(storage, stored.get())
          .map(found -> backfill(new BackfillTarget(data, storage, space, derive), found, alone))
          .orElse(Step.MORE);
    } catch (StaleRevisionException e) {
      // The definition or a watermark changed during this step. The next step re-reads it.
      return Step.MORE;
    }
  }

  private Step backfill(BackfillTarget target, List<Watermark> stored, boolean alone) {
    BatchSizer pages = target.data().batchSizer("backfill", PAGE_ENTRIES);
    IndexSink sink = new IndexSink(target, pages, stored, commitSize, alone);
    UnindexedItems items =
        new UnindexedItems(
            target, new UnindexedItems.Position(nextKey, scanned.get(), false), pageEntries);
    // A failed step loses its progress, so steps stay short until the pages have proved quick.
    long maxItems =
        Math.min(pages.size(), pageEntries) < PAGE_ENTRIES
            ? (long) Math.min(pages.size(), pageEntries) * sink.parallelism()
            : Long.MAX_VALUE;
    List<UnindexedItems.Position> reached = new ArrayList<>();
    try {
      new Pipeline(budget.helpers(), sink, Deadline.after(BatchSizer.TARGET), maxItems)
          .run(List.of(items), reached::add);
    } finally {
      watermarks = sink.watermarks();
      entriesFound = items.entriesFound();
      reached.forEach(position -> resumeAt(position.from(), watermarks, position.items()));
    }
    return reached.stream().anyMatch(UnindexedItems.Position::complete) ? Step.COMPLETE : Step.MORE;
  }

  private static @Nullable Entry indexEntry(
      TableDefinition table, IndexDefinition index, Entry item) {
    StoredItem image = StoredItem.of(item);
    EntryKey key = IndexEntries.key(table, index, item.key(), image);
    return key == null
        ? null
        : new Entry(
            key,
            item.writeId(),
            IndexEntries.value(table, index, item.key(), key, image, item.writeId()));
  }
}
