package io.stillpoint.mongodb.storage;

import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.LimitExceededException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.DeferredDrop;
import io.stillpoint.api.storage.Diagnostics;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Gauge;
import io.stillpoint.api.storage.KeyLock;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Orphan;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.mongodb.catalog.Catalog;
import io.stillpoint.mongodb.catalog.FencedTables;
import io.stillpoint.mongodb.catalog.Orphans;
import io.stillpoint.mongodb.catalog.PendingDrops;
import io.stillpoint.mongodb.catalog.StaleTableException;
import io.stillpoint.mongodb.catalog.TableRecord;
import io.stillpoint.mongodb.database.Call;
import io.stillpoint.mongodb.database.Database;
import io.stillpoint.support.drop.DropPoller;
import io.stillpoint.support.drop.DropQueue;
import io.stillpoint.support.drop.WakeReason;
import io.stillpoint.support.segment.SegmentIndexer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.bson.BsonString;

/** Implements the storage contract on one open {@link Database}. */
public final class MongoStorage implements StorageEngine, Diagnostics {
  /**
   * A delete with a shorter control-plane delay tries for this long to drop the table in the
   * request (DROP-10).
   */
  private static final Duration SYNCHRONOUS_DROP = Duration.ofSeconds(1);

  private static final Duration INDEX_BUILD_TIMEOUT = Duration.ofDays(1);

  private final Database database;
  private final Supplier<Limits> limits;
  private final Duration controlPlaneDelay;
  private final DropPoller poller;
  private final List<Gauge> fixedGauges;
  private final Supplier<List<String>> warnings;
  private final Catalog catalog;
  private final PendingDrops drops;
  private final Orphans orphans;
  private final PointReader points;
  private final RangeReader ranges;
  private final QueryReader queries;
  private final SegmentIndexer segments;
  private final GroupCommitter committer;
  private final KeyLocker locker;
  private final BulkLoader loader;
  private final SpaceSizeEstimator sizes;

  /**
   * Creates the service. The caller owns the database and the poller, and must call {@link #stop}.
   *
   * @param fixedGauges values that were determined when the database was opened
   */
  public MongoStorage(
      String instance,
      Database database,
      Supplier<Limits> limits,
      Duration controlPlaneDelay,
      DropPoller poller,
      List<Gauge> fixedGauges,
      Supplier<List<String>> warnings) {
    this.database = database;
    this.limits = limits;
    this.controlPlaneDelay = controlPlaneDelay;
    this.poller = poller;
    this.fixedGauges = fixedGauges;
    this.warnings = warnings;
    FencedTables tables = new FencedTables(database);
    catalog = new Catalog(database);
    drops = new PendingDrops(database, tables);
    orphans = new Orphans(database);
    points = new PointReader(database, tables);
    ranges = new RangeReader(database, tables);
    queries = new QueryReader(database, tables, ranges);
    segments = new SegmentIndexer(instance, (table, space) -> buildSegmentIndex(table));
    KeyQueues keyQueues = new KeyQueues();
    ContendedEntries contended = new ContendedEntries(database, tables);
    committer = new GroupCommitter(database, tables, keyQueues, contended);
    locker = new KeyLocker(database, tables, keyQueues, contended, points);
    loader = new BulkLoader(database, tables);
    sizes = new SpaceSizeEstimator(database, tables);
  }

  /** Stops the background work. */
  public void stop() {
    segments.close();
  }

  /** Returns the queue for the instance's poller. */
  public DropQueue dropQueue() {
    return drops;
  }

  private <T> T run(Deadline deadline, Function<Call<T>, T> work) {
    return start(deadline, work).await();
  }

  private <T> Call<T> start(Deadline deadline, Function<Call<T>, T> work) {
    return database
        .calls()
        .start(
            deadline,
            call -> {
              try {
                return work.apply(call);
              } catch (StaleTableException e) {
                throw e.outcome().exception();
              }
            });
  }

  @Override
  public String join(String deployment, Deadline deadline) {
    return run(
        deadline,
        call ->
            database
                .putIfAbsent("cluster", new BsonString(deployment), deadline)
                .asString()
                .getValue());
  }

  @Override
  public StoredTable create(NewTable table, Deadline deadline) {
    return run(deadline, call -> catalog.create(table, call));
  }

  @Override
  public Optional<StoredTable> describe(TableId table, Deadline deadline) {
    return run(
        deadline,
        call ->
            database
                .read(true, deadline, view -> Catalog.find(view, table))
                .map(TableRecord::table));
  }

  @Override
  public List<StoredTable> tables(Deadline deadline) {
    List<TableRecord> records = run(deadline, call -> database.read(true, deadline, Catalog::list));
    return records.stream()
        .map(TableRecord::table)
        .sorted(Comparator.comparing(StoredTable::account).thenComparing(StoredTable::name))
        .toList();
  }

  @Override
  public StoredTable alter(
      TableId table,
      long expectedRevision,
      Bytes document,
      Set<Integer> spaces,
      Deadline deadline) {
    TableRecord altered =
        run(
            deadline,
            call ->
                catalog.change(
                    table,
                    old -> old.altered(expectedRevision, document, spaces),
                    Duration.ZERO,
                    call));
    if (!altered.removedSpaces().isEmpty()) {
      poller.wake(WakeReason.TABLE_CHANGED);
    }
    return altered.table();
  }

  @Override
  public Optional<StoredTable> delete(TableRevision table, Deadline deadline) {
    Duration delay =
        controlPlaneDelay.compareTo(SYNCHRONOUS_DROP) < 0 ? Duration.ZERO : controlPlaneDelay;
    try {
      TableRecord deleting =
          run(
              deadline,
              call ->
                  catalog.change(
                      table.table(), old -> old.deleting(table.revision()), delay, call));
      return delay.isZero() && tryDrop(table.table(), deadline)
          ? Optional.empty()
          : Optional.of(deleting.table());
    } finally {
      poller.wake(WakeReason.TABLE_DELETED);
    }
  }

  private boolean tryDrop(TableId table, Deadline deadline) {
    try {
      return drops
          .tryDrop(
              table,
              deadline.remainingNanos() < SYNCHRONOUS_DROP.toNanos()
                  ? deadline
                  : Deadline.after(SYNCHRONOUS_DROP))
          .isComplete();
    } catch (StorageException e) {
      // The table is durably DELETING. The poller retries, and logs a failure that persists.
      return false;
    }
  }

  @Override
  public CompletionStage<List<Entry>> read(
      List<TableRevision> tables, List<ReadKey> keys, boolean consistent, Deadline deadline) {
    return points.submit(tables, keys, consistent, deadline).stage();
  }

  @Override
  public CompletionStage<Page> range(RangeRequest request, Deadline deadline) {
    if (queries.accepts(request)) {
      return queries.submit(request, deadline).stage();
    }
    return segments.read(
        request,
        deadline,
        () ->
            this.<Optional<Page>>start(deadline, call -> ranges.readIndexed(request, deadline))
                .stage(),
        () -> this.<Page>start(deadline, call -> ranges.read(request, deadline)).stage());
  }

  private void buildSegmentIndex(TableId table) {
    run(
        Deadline.after(INDEX_BUILD_TIMEOUT),
        call -> {
          ranges.buildIndex(table, call.deadline());
          return null;
        });
  }

  @Override
  public CompletionStage<CommitOutcome> commit(Batch batch, Deadline deadline) {
    Limits current = limits();
    try {
      batch.requireWithin(current.maxBatchEntries(), current.maxBatchBytes());
    } catch (LimitExceededException e) {
      return CompletableFuture.failedStage(e);
    }
    return committer.submit(batch, deadline);
  }

  @Override
  public Optional<KeyLock> lock(List<TableRevision> tables, List<ReadKey> keys, Deadline deadline) {
    return Optional.of(locker.lock(tables, keys, limits(), deadline));
  }

  @Override
  public void load(TableRevision table, int space, List<Entry> entries, Deadline deadline) {
    run(
        deadline,
        call -> {
          loader.load(table, space, entries, call);
          return null;
        });
  }

  /** Loads are committed as durably as batches, so nothing is left to flush. */
  @Override
  public boolean flush(Deadline deadline) {
    return true;
  }

  @Override
  public SpaceSize measure(TableRevision table, int space, Deadline deadline) {
    return run(deadline, call -> sizes.measure(table, space, deadline));
  }

  @Override
  public Limits limits() {
    return limits.get();
  }

  @Override
  public void abort() {
    database.calls().abort("the instance was stopped");
  }

  @Override
  public Diagnostics diagnostics() {
    return this;
  }

  @Override
  public List<Gauge> gauges() {
    List<Gauge> gauges = new ArrayList<>(fixedGauges);
    gauges.addAll(committer.gauges());
    gauges.add(new Gauge("retries", database.retries(), "Retries after conflicts and outages"));
    gauges.addAll(poller.state().gauges());
    return gauges;
  }

  @Override
  public Optional<String> primary() {
    return database.primary();
  }

  @Override
  public List<String> warnings() {
    return warnings.get();
  }

  @Override
  public void retryDrops() {
    poller.wake(WakeReason.OPERATOR);
  }

  @Override
  public List<DeferredDrop> deferredDrops() {
    return poller.state().deferred();
  }

  @Override
  public List<Orphan> orphans(Deadline deadline) {
    return orphans.list(deadline);
  }

  @Override
  public List<String> reclaim(List<String> names, Deadline deadline) {
    return orphans.reclaim(names, deadline);
  }
}
