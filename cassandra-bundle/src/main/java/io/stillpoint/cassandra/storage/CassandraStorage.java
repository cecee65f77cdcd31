package io.stillpoint.cassandra.storage;

import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.DeferredDrop;
import io.stillpoint.api.storage.Diagnostics;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Gauge;
import io.stillpoint.api.storage.LoadedItem;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.cassandra.catalog.Catalog;
import io.stillpoint.cassandra.catalog.CatalogRows;
import io.stillpoint.cassandra.catalog.Definitions;
import io.stillpoint.cassandra.catalog.OutboxLanes;
import io.stillpoint.cassandra.catalog.PendingDrops;
import io.stillpoint.cassandra.catalog.StaleTableException;
import io.stillpoint.cassandra.catalog.TablePool;
import io.stillpoint.cassandra.catalog.TableRecord;
import io.stillpoint.cassandra.commit.CommitProtocol;
import io.stillpoint.cassandra.cql.CqlErrors;
import io.stillpoint.cassandra.cql.Database;
import io.stillpoint.cassandra.cql.ReplyLimits;
import io.stillpoint.cassandra.layout.Schema;
import io.stillpoint.support.concurrent.BlockingCalls;
import io.stillpoint.support.concurrent.LargeReads.TurnNeededException;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.support.drop.DropPoller;
import io.stillpoint.support.drop.WakeReason;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements the storage contract for one connection to a keyspace. Thread-safe. */
public final class CassandraStorage implements StorageEngine, AutoCloseable {
  /** Admits a transaction of 100 items with all their derived entries. */
  private static final int MAX_BATCH_ENTRIES = 6_000;

  /**
   * One row may hold a whole batch as its intent, and Cassandra's stock limit on a write is 16 MiB.
   */
  private static final long MAX_BATCH_BYTES = 14L << 20;

  private static final Logger LOG = LoggerFactory.getLogger(CassandraStorage.class);
  private static final Duration POLL_TIMEOUT = Duration.ofSeconds(10);

  /**
   * The time that a delete spends dropping data before it leaves the rest to the poller (DROP-10).
   */
  private static final Duration SYNCHRONOUS_DROP = Duration.ofSeconds(1);

  private final Database database;
  private final int slots;
  private final Duration dropDelay;
  private final DropPoller poller;
  private final Definitions definitions;
  private final CommitProtocol protocol;
  private final Catalog catalog;
  private final PendingDrops drops;
  private final OutboxLanes lanes;
  private final BatchWriter writer;
  private final PointReader points;
  private final AsyncPointReader asyncPoints;
  private final RangeReader ranges;
  private final BlockingCalls calls;
  private final ReplyLimits replies = new ReplyLimits();

  /** Creates the storage. The caller must close it before the database. */
  public CassandraStorage(
      Database database,
      int cqlTables,
      int slots,
      int concurrency,
      Duration controlPlaneDelay,
      DropPoller poller) {
    this.database = database;
    this.slots = slots;
    this.poller = poller;
    calls = new BlockingCalls(database.threadName() + "-call", concurrency);
    dropDelay =
        controlPlaneDelay.compareTo(SYNCHRONOUS_DROP) < 0 ? Duration.ZERO : controlPlaneDelay;
    CatalogRows rows = new CatalogRows(database);
    TablePool pool = new TablePool(database, rows, cqlTables);
    definitions = new Definitions(rows);
    protocol = new CommitProtocol(database, definitions, pool);
    catalog = new Catalog(database, rows, pool, protocol::fence);
    drops = new PendingDrops(database, rows, catalog, pool);
    lanes = new OutboxLanes(rows);
    OutboxReader outbox = new OutboxReader(database, lanes);
    points = new PointReader(database, protocol, outbox);
    asyncPoints = new AsyncPointReader(database, definitions, protocol, calls);
    writer = new BatchWriter(points, protocol, lanes);
    ranges = new RangeReader(database, protocol, outbox);
  }

  /** Registers this server, chooses its outbox lane and starts the drop poller. */
  public void start(Deadline deadline) {
    protocol.heartbeat(deadline);
    poll();
    poller.start(drops);
  }

  /**
   * Does the periodic work of the commit protocol. Call about once a second, from one thread.
   *
   * @throws TransientException if this server cannot commit because nodes are down
   */
  public void poll() {
    boolean alive = false;
    try {
      protocol.heartbeat(Deadline.after(POLL_TIMEOUT));
      alive = true;
      // A newer server may have upgraded the keyspace.
      Schema.requireReadable(database, Deadline.after(POLL_TIMEOUT));
      protocol.recover(Deadline.after(POLL_TIMEOUT));
      lanes.use(protocol.rank(), Deadline.after(POLL_TIMEOUT));
    } catch (TransientException e) {
      if (!alive && !CqlErrors.isRetryable(e)) {
        throw e;
      }
      LOG.debug("Postponed commit recovery: {}", e.getMessage());
    }
  }

  @Override
  public String join(String deployment, Deadline deadline) {
    return catalog.join(deployment, deadline);
  }

  @Override
  public StoredTable create(NewTable table, Deadline deadline) {
    return catalog.create(table, deadline);
  }

  @Override
  public Optional<StoredTable> describe(TableId table, Deadline deadline) {
    return Optional.ofNullable(catalog.find(table, deadline)).map(TableRecord::table);
  }

  @Override
  public List<StoredTable> tables(Deadline deadline) {
    return catalog.tables(deadline);
  }

  @Override
  public StoredTable alter(
      TableId table,
      long expectedRevision,
      Bytes document,
      Set<Integer> spaces,
      Deadline deadline) {
    try {
      return catalog.change(
          table, old -> old.altered(expectedRevision, document, spaces), Duration.ZERO, deadline);
    } finally {
      poller.wake(WakeReason.TABLE_CHANGED);
    }
  }

  @Override
  public Optional<StoredTable> delete(TableRevision table, Deadline deadline) {
    try {
      StoredTable deleting =
          catalog.change(table.table(), old -> old.deleting(table.revision()), dropDelay, deadline);
      return tryDrop(table.table(), deadline) ? Optional.empty() : Optional.of(deleting);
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
    } catch (TransientException e) {
      return false;
    }
  }

  @Override
  public CompletionStage<List<Entry>> read(
      List<TableRevision> revisions, List<ReadKey> keys, boolean consistent, Deadline deadline) {
    return consistent && keys.size() > 1
        ? calls.submit(
            deadline,
            () ->
                verified(
                    revisions, deadline, tables -> points.readAtomically(tables, keys, deadline)))
        : readEach(revisions, keys, consistent, deadline);
  }

  @Override
  public CompletionStage<List<Entry>> readEach(
      List<TableRevision> revisions, List<ReadKey> keys, boolean consistent, Deadline deadline) {
    TableRecord table =
        keys.size() != 1 || revisions.size() != 1 || Spaces.isDerived(keys.get(0).space())
            ? null
            : definitions.cached(revisions.get(0));
    if (table == null) {
      return readOnThread(revisions, keys, consistent, deadline);
    }
    ReadKey key = keys.get(0);
    return Stages.recover(
        Stages.call(() ->
            asyncPoints.read(
                revisions.get(0), table.space(key.space()), key.key(), consistent, deadline)),
        failure ->
            failure instanceof TurnNeededException
                ? readOnThread(revisions, keys, consistent, deadline)
                : CompletableFuture.failedStage(failure));
  }

  private CompletionStage<List<Entry>> readOnThread(
      List<TableRevision> revisions, List<ReadKey> keys, boolean consistent, Deadline deadline) {
    return calls.submit(
        deadline,
        () ->
            verified(
                revisions,
                deadline,
                tables -> points.readEach(tables, keys, consistent, deadline)));
  }

  @Override
  public CompletionStage<Page> range(RangeRequest request, Deadline deadline) {
    return calls.submit(
        deadline,
        () ->
            verified(
                List.of(request.table()),
                deadline,
                tables ->
                    ranges.read(
                        tables.space(request.table().table(), request.space()),
                        request,
                        deadline)));
  }

  /** Loads are committed as durably as batches, so nothing is left to flush. */
  @Override
  public boolean flush(Deadline deadline) {
    return true;
  }

  @Override
  public SpaceSize measure(TableRevision table, int space, Deadline deadline) {
    return verified(
        List.of(table),
        deadline,
        tables -> ranges.measure(tables.space(table.table(), space), deadline));
  }

  @Override
  public CompletionStage<CommitOutcome> commit(Batch batch, Deadline deadline) {
    return calls.commit(
        deadline,
        () -> {
          batch.requireWithin(MAX_BATCH_ENTRIES, MAX_BATCH_BYTES);
          return replies.call(deadline, () -> write(batch, deadline));
        });
  }

  private CommitOutcome write(Batch batch, Deadline deadline) {
    try {
      CommitOutcome outcome =
          withTables(batch.tables(), deadline, tables -> writer.commit(tables, batch, deadline));
      if (outcome instanceof CommitOutcome.Mismatch) {
        verify(batch.tables(), deadline);
      }
      return outcome;
    } catch (StaleTableException e) {
      return e.outcome();
    }
  }

  @Override
  public void load(TableRevision table, int space, List<Entry> entries, Deadline deadline) {
    loadInto(
        table,
        space,
        entries.stream().map(entry -> new LoadedItem(entry, Map.of())).toList(),
        deadline);
  }

  @Override
  public void loadItems(TableRevision table, List<LoadedItem> items, Deadline deadline) {
    loadInto(table, Spaces.ITEMS, items, deadline);
  }

  private void loadInto(TableRevision table, int space, List<LoadedItem> items, Deadline deadline) {
    try {
      withTables(
          List.of(table),
          deadline,
          tables -> {
            writer.load(tables, space, items, deadline);
            return null;
          });
    } catch (StaleTableException e) {
      throw e.outcome().exception();
    }
  }

  /** Runs a read and then checks the revisions, which proves that they were current throughout. */
  private <T> T verified(
      List<TableRevision> revisions, Deadline deadline, Function<Tables, T> read) {
    try {
      return replies.call(
          deadline,
          () -> {
            T result = withTables(revisions, deadline, read);
            verify(revisions, deadline);
            return result;
          });
    } catch (StaleTableException e) {
      throw e.outcome().exception();
    }
  }

  private <T> T withTables(
      List<TableRevision> revisions, Deadline deadline, Function<Tables, T> call) {
    try {
      return call.apply(Tables.resolve(definitions, revisions, deadline));
    } catch (TransientException e) {
      if (CqlErrors.isInvalid(e)) {
        // Another server may have deleted the table and dropped its CQL table.
        verify(revisions, deadline);
      }
      throw e;
    }
  }

  private void verify(List<TableRevision> revisions, Deadline deadline) {
    revisions.forEach(revision -> definitions.verify(revision, deadline));
  }

  @Override
  public Limits limits() {
    return limits(slots);
  }

  /** Returns the limits of an instance, which has no permits because it has no snapshots. */
  public static Limits limits(int slots) {
    return new Limits(MAX_BATCH_ENTRIES, MAX_BATCH_BYTES, 0, 0, slots, slots);
  }

  @Override
  public Diagnostics diagnostics() {
    return new Diagnostics() {
      @Override
      public List<Gauge> gauges() {
        return Stream.of(database.gauges(), protocol.gauges(), poller.state().gauges())
            .flatMap(List::stream)
            .toList();
      }

      @Override
      public void retryDrops() {
        poller.wake(WakeReason.OPERATOR);
      }

      @Override
      public List<DeferredDrop> deferredDrops() {
        return poller.state().deferred();
      }
    };
  }

  @Override
  public void abort() {
    poller.stop();
    database.abort();
    calls.close();
  }

  @Override
  public void close() {
    abort();
    protocol.close();
  }
}
