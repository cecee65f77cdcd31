package io.stillpoint.engine.job.transfer;

import io.stillpoint.api.backend.ScanOrder;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.LoadedItem;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.JobBudget;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.item.write.Commits;
import io.stillpoint.engine.item.write.ItemAction;
import io.stillpoint.engine.item.write.MaintenanceWrites;
import io.stillpoint.engine.item.write.Precondition;
import io.stillpoint.engine.item.write.PutAction;
import io.stillpoint.engine.item.write.WriteContributors;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.memory.MemoryBudget;
import io.stillpoint.protocol.model.StoredItem;
import io.stillpoint.support.concurrent.BatchSizer;
import io.stillpoint.support.concurrent.Stages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the entries of one copy of a table, bypassing the write path. Reads are
 * consistent. Methods block, and throw {@link StaleRevisionException} once the copy's revision has
 * changed. Thread-safe.
 */
public record TableData(BackendDirectory backends, JobBudget budget, LocatedTable copy) {
  /** The number of bytes that a transfer reads or writes at once. */
  public static final long PAGE_BYTES = 2L << 20;

  /** The most entries that a transfer reads or loads at once. */
  public static final int MAX_PAGE_ENTRIES = 10_000;

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** Small enough for a backend that locks each key individually. */
  private static final int CHANGES_PER_BATCH = 100;

  /** Bounds memory use: an item can be 400 KB, and its JSON 4 MB. */
  private static final int KEYS_PER_READ = Math.min(16, MemoryBudget.MAX_KEYS_PER_READ);

  /** A larger read size that saves round trips while the entries are small. */
  private static final int SMALL_KEYS_PER_READ = Math.min(64, MemoryBudget.MAX_KEYS_PER_READ);

  private static final long SMALL_ENTRY_BYTES = 4 << 10;

  /** Fewer entries are not worth a thread. */
  private static final int MIN_SLICE_ENTRIES = 100;

  /** A smaller page is not worth the lookups of {@link #withoutAppended}. */
  private static final int MIN_APPENDED_ENTRIES = 20;

  /** Returns the deadline for one backend or metadata store call. */
  public static Deadline defaultDeadline() {
    return Deadline.after(TIMEOUT);
  }

  /**
   * Checks an item as PutItem would, before it is loaded past the write path.
   *
   * @throws io.stillpoint.protocol.error.ServiceException VALIDATION if the table cannot hold it
   */
  public static void validate(TableDefinition table, StoredItem item) {
    new PutAction(item, Precondition.NONE).validate(table, ItemAction.Context.SINGLE);
  }

  /** Returns this copy's sizer for one kind of work. See {@link JobBudget#batchSizer}. */
  public BatchSizer batchSizer(String work, int max) {
    return budget.batchSizer(copy.instance(), copy.stored().id(), work, max);
  }

  /** Returns {@link JobBudget#parallelism} for this copy's instance. */
  public int parallelism() {
    return budget.parallelism(copy.instance());
  }

  /**
   * Cuts a page into consecutive slices, and works on them in parallel. Fails like {@link
   * Parallel}.
   */
  public void forEachSlice(List<Entry> entries, Consumer<List<Entry>> action) {
    int size = Math.max(MIN_SLICE_ENTRIES, entries.size() / parallelism() + 1);
    List<List<Entry>> slices = new ArrayList<>();
    for (int from = 0; from < entries.size(); from += size) {
      slices.add(entries.subList(from, Math.min(entries.size(), from + size)));
    }
    Parallel.forEach(budget.helpers(), slices, action, failure -> 0);
  }

  /**
   * Drops the entries of a page that a swap will replicate anyway, if the page seems to consist of
   * such. That lets a scan overtake clients who append faster than the target can follow.
   *
   * @param pending tells whether a dirty key still awaits replication
   */
  List<Entry> withoutAppended(int space, List<Entry> page, Predicate<Entry> pending) {
    boolean appended =
        copy.definition().capturesDirtyKeys()
            && page.size() >= MIN_APPENDED_ENTRIES
            && withoutDirty(space, List.of(page.get(0), page.getLast()), pending).isEmpty();
    return appended ? withoutDirty(space, page, pending) : page;
  }

  private List<Entry> withoutDirty(int space, List<Entry> entries, Predicate<Entry> pending) {
    List<Entry> clean = new ArrayList<>();
    List<EntryKey> owners =
        entries.stream().map(WriteContributors.owners(copy.definition(), space)).toList();
    lookUp(
        Spaces.DIRTY,
        owners,
        (dirty, i) -> {
          if (dirty == null || !pending.test(dirty)) {
            clean.add(entries.get(i));
          }
        });
    return clean;
  }

  /** Returns the sizer for batches of {@link #deleteUnchanged}. */
  public BatchSizer deleteSizer() {
    return batchSizer("delete", CHANGES_PER_BATCH);
  }

  /** Returns whether both copies are known to scan in the same order. Token orders may differ. */
  public boolean scansLike(TableData other) {
    return isKeyOrdered(backends, copy.instance()) && isKeyOrdered(backends, other.copy.instance());
  }

  /** Returns whether an instance scans in key order. */
  public static boolean isKeyOrdered(BackendDirectory backends, String instance) {
    try (Lease<StorageEngine> lease = backends.lease(instance)) {
      return lease.properties().behavior().scanOrder() == ScanOrder.KEY;
    }
  }

  /**
   * Reads a page in scan order, starting at an inclusive key or, if that is null, at the beginning.
   */
  public Page page(int space, @Nullable EntryKey from, int limit) {
    return page(space, new KeyRange.OfSpace(from, null), limit, Fetch.VALUES);
  }

  private Page page(int space, KeyRange range, int limit, Fetch fetch) {
    RangeRequest request =
        new RangeRequest(copy.stored().at(), space, range, limit, PAGE_BYTES, fetch, true);
    return call(storage -> Stages.await(storage.range(request, defaultDeadline())));
  }

  /** Like {@link #page}, but reads fewer entries than the limit if the backend needs that. */
  public Page sizedPage(int space, @Nullable EntryKey from, int limit) {
    BatchSizer pages = batchSizer("read " + space, MAX_PAGE_ENTRIES);
    int entries = Math.min(limit, pages.size());
    return pages.call(entries, () -> page(space, from, entries));
  }

  /** Like {@link #sizedPage}, but an entry that cannot be read has an empty value. */
  public Page salvagedPage(int space, @Nullable EntryKey from, int limit) {
    BatchSizer pages = batchSizer("read " + space, MAX_PAGE_ENTRIES);
    int entries = Math.min(limit, pages.size());
    return pages.call(entries, () -> salvage(space, new KeyRange.OfSpace(from, null), entries));
  }

  /** Reads one entry as {@link #salvagedPage} does. Returns null if it is absent. */
  public @Nullable Entry salvage(int space, EntryKey key) {
    SortRange only = new SortRange(key.sort(), key.sort().next());
    List<Entry> found =
        salvage(space, new KeyRange.OfPartition(key.partition(), only, false), 1).entries();
    return found.isEmpty() ? null : found.get(0);
  }

  /** Like {@link #lookUp}, but passes damaged entries too, and then repeats some of the others. */
  public void salvage(int space, List<EntryKey> keys, ObjIntConsumer<@Nullable Entry> out) {
    try {
      lookUp(space, keys, out);
    } catch (InternalException damaged) {
      IntStream.range(0, keys.size()).forEach(i -> out.accept(salvage(space, keys.get(i)), i));
    }
  }

  private Page salvage(int space, KeyRange range, int limit) {
    try {
      return page(space, range, limit, Fetch.VALUES);
    } catch (InternalException damaged) {
      return limit > 1 ? salvage(space, range, limit / 2) : page(space, range, 1, Fetch.KEYS);
    }
  }

  /**
   * Reads keys a few at a time, and passes each entry (null if absent) and its index to {@code
   * out}.
   */
  public void lookUp(int space, List<EntryKey> keys, ObjIntConsumer<Entry> out) {
    int limit = KEYS_PER_READ;
    int next = 0;
    while (next < keys.size()) {
      List<ReadKey> batch =
          keys.subList(next, Math.min(keys.size(), next + limit)).stream()
              .map(key -> new ReadKey(copy.stored().id(), space, key))
              .toList();
      List<Entry> entries =
          call(storage ->
              Stages.await(
                  storage.readEach(List.of(copy.stored().at()), batch, true, defaultDeadline())));
      long bytes = 0;
      for (Entry entry : entries) {
        bytes += entry == null ? 0 : entry.value().length();
        out.accept(entry, next++);
      }
      limit = bytes <= SMALL_ENTRY_BYTES * batch.size() ? SMALL_KEYS_PER_READ : KEYS_PER_READ;
    }
  }

  /** Returns the approximate size of a space, or empty if measuring it timed out. */
  public Optional<SpaceSize> measure(int space, Deadline deadline) {
    try {
      return Optional.of(
          backends.unleased(copy.instance()).measure(copy.stored().at(), space, deadline));
    } catch (TransientException e) {
      return Optional.empty();
    }
  }

  public Watermark watermark(String job, String run) {
    return call(
        storage -> Watermark.read(storage, copy.stored().at(), job, run, defaultDeadline()));
  }

  void load(int space, List<Entry> entries) {
    try (Lease<StorageEngine> lease = backends.lease(copy.instance())) {
      lease.service().load(copy.stored().at(), space, entries, defaultDeadline());
    }
  }

  void loadItems(List<LoadedItem> items) {
    try (Lease<StorageEngine> lease = backends.lease(copy.instance())) {
      lease.service().loadItems(copy.stored().at(), items, defaultDeadline());
    }
  }

  /** Has this copy's instance force its loads to stable storage. See {@link Flush#run}. */
  public Flush flush() {
    return Flush.run(backends, copy.instance(), defaultDeadline());
  }

  /** Deletes entries, except those that have been written again since they were read. */
  public void deleteUnchanged(int space, Collection<Entry> entries) {
    TableId id = copy.stored().id();
    commit(
        entries.stream()
            .map(entry -> Change.delete(id, space, entry.key(), Expectation.unchanged(entry)))
            .toList());
  }

  /**
   * Commits changes in order and in small batches, skipping any whose expectation fails.
   *
   * @return whether all changes were applied
   */
  public boolean commit(List<Change> changes) {
    int size = Math.min(CHANGES_PER_BATCH, call(StorageEngine::limits).maxBatchEntries());
    boolean all = true;
    for (int from = 0; from < changes.size(); from += size) {
      all &=
          commitBatch(
              WriteId.fresh(), changes.subList(from, Math.min(changes.size(), from + size)));
    }
    return all;
  }

  /**
   * Applies all changes or none, ordered with the clients' writes.
   *
   * @return false if an expectation did not hold
   */
  public boolean commitAtomically(List<Change> changes) {
    TableHandle handle =
        new TableHandle(copy.definition(), copy.stored().revision(), copy.instance());
    try (Lease<StorageEngine> lease = backends.lease(copy.instance())) {
      return MaintenanceWrites.commit(lease.service(), handle, changes, defaultDeadline())
          .isEmpty();
    }
  }

  /** Like {@link #commit}, in one batch, which is atomic if it has no expectations. */
  boolean commitBatch(WriteId writeId, List<Change> changes) {
    Batch batch = new Batch(writeId, List.of(copy.stored().at()), changes);
    CommitOutcome outcome = call(storage -> Commits.commit(storage, batch, defaultDeadline()));
    if (outcome instanceof CommitOutcome.Mismatch mismatch) {
      commit(
          IntStream.range(0, changes.size())
              .filter(i -> !mismatch.failed().containsKey(i))
              .mapToObj(changes::get)
              .toList());
    } else if (outcome instanceof CommitOutcome.Stale
        || outcome instanceof CommitOutcome.Transient) {
      throw Commits.notApplied(copy.instance(), outcome);
    } else if (outcome instanceof CommitOutcome.Unknown unknown) {
      throw new OutcomeUnknownException(unknown.reason());
    }
    return outcome instanceof CommitOutcome.Applied;
  }

  private <T> T call(Function<StorageEngine, T> call) {
    try (Lease<StorageEngine> lease = backends.lease(copy.instance())) {
      return call.apply(lease.service());
    }
  }
}
