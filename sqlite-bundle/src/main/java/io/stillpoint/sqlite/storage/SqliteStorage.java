package io.stillpoint.sqlite.storage;

import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.LimitExceededException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Diagnostics;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Gauge;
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
import io.stillpoint.sqlite.database.Connection;
import io.stillpoint.sqlite.database.Database;
import io.stillpoint.sqlite.database.WriteOutcome;
import io.stillpoint.support.concurrent.Permits;
import io.stillpoint.support.segment.SegmentIndexer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Implements the storage contract on one open database. */
public final class SqliteStorage implements StorageEngine, Diagnostics {
  /**
   * Fits the largest transaction: 100 items, each with a token, a delete and a put in each of 25
   * indexes, and dirty keys for the item and the token.
   */
  private static final int MAX_BATCH_ENTRIES = 100 * (2 + 2 * 25) + 2 * 100;

  private static final long MAX_BATCH_BYTES = 64L << 20;

  /** Entries per chunk of a bulk load. Small, because the writer can commit only between chunks. */
  private static final int LOAD_ENTRIES = 256;

  /** Approximate bytes per transaction of a bulk load. */
  private static final long LOAD_BYTES = 1L << 20;

  /** The number of chunks that may share a transaction, and therefore a sync. */
  private static final int LOAD_CHUNKS = 8;

  /** With a control plane delay below this, a delete may complete synchronously (DROP-10). */
  private static final Duration SYNCHRONOUS_DELETE_THRESHOLD = Duration.ofSeconds(1);

  /** The size of the item cache: 16 MB, or less in a small heap. */
  private static final long CACHE_BYTES =
      Math.min(16L << 20, Runtime.getRuntime().maxMemory() / 64);

  private final String instance;
  private final Database database;
  private final Catalog catalog;
  private final int permits;
  private final Permits slots;
  private final ItemCache cache = new ItemCache(CACHE_BYTES);
  private final CachedReads reads;
  private final RangeReads ranges;
  private final SegmentIndexer segments;
  private final TableOperations tables;
  private final Reclaimer reclaimer;
  private final Duration controlPlaneDelay;

  private SqliteStorage(
      String instance,
      Database database,
      Catalog catalog,
      int permits,
      Permits slots,
      Duration controlPlaneDelay) {
    this.instance = instance;
    this.database = database;
    this.catalog = catalog;
    this.permits = permits;
    this.slots = slots;
    this.controlPlaneDelay = controlPlaneDelay;
    PointReads points = new PointReads(catalog);
    reads = new CachedReads(database, catalog, cache, points);
    ranges = new RangeReads(points);
    segments =
        new SegmentIndexer(
            instance, (table, space) -> SegmentIndex.build(database, catalog, table, space));
    tables = new TableOperations(catalog);
    reclaimer = new Reclaimer(instance, database, catalog, controlPlaneDelay);
  }

  /** Loads the catalog and starts the writer and the reclaimer. */
  public static SqliteStorage start(
      String instance, Database database, int permits, Permits slots, Duration controlPlaneDelay) {
    Catalog catalog = database.read(Catalog::load, Deadline.after(Duration.ofSeconds(30)));
    SqliteStorage storage =
        new SqliteStorage(instance, database, catalog, permits, slots, controlPlaneDelay);
    // The catalog goes first: a cached item must not be newer than its table's published revision.
    database.start(catalog, storage.cache);
    storage.reclaimer.start();
    return storage;
  }

  /** Stops the background work. The caller remains responsible for closing the database. */
  public void stop() {
    reclaimer.stop();
    segments.close();
  }

  @Override
  public String join(String deployment, Deadline deadline) {
    return database.write(connection -> join(connection, deployment), deadline);
  }

  private static String join(Connection connection, String deployment) throws SQLException {
    connection.update("INSERT INTO meta VALUES ('cluster', ?) ON CONFLICT DO NOTHING", deployment);
    String sql = "SELECT value FROM meta WHERE name = 'cluster'";
    return connection.find(sql, row -> row.getString(1)).orElseThrow();
  }

  @Override
  public StoredTable create(NewTable table, Deadline deadline) {
    return database.write(c -> tables.create(c, table), deadline).orThrow();
  }

  @Override
  public Optional<StoredTable> describe(TableId table, Deadline deadline) {
    return database.read(
        connection -> Optional.ofNullable(catalog.committed().get(table)).map(TableRow::table),
        deadline);
  }

  @Override
  public List<StoredTable> tables(Deadline deadline) {
    return database.read(connection -> catalog.sorted(), deadline);
  }

  @Override
  public StoredTable alter(
      TableId table,
      long expectedRevision,
      Bytes document,
      Set<Integer> spaces,
      Deadline deadline) {
    StoredTable altered =
        database
            .write(c -> tables.alter(c, table, expectedRevision, document, spaces), deadline)
            .orThrow();
    reclaimer.wake();
    return altered;
  }

  @Override
  public Optional<StoredTable> delete(TableRevision table, Deadline deadline) {
    boolean allowSynchronous = controlPlaneDelay.compareTo(SYNCHRONOUS_DELETE_THRESHOLD) < 0;
    Optional<StoredTable> deleting =
        database.write(c -> tables.delete(c, table, allowSynchronous), deadline).orThrow();
    if (deleting.isPresent()) {
      reclaimer.wake();
    }
    return deleting;
  }

  @Override
  public CompletionStage<List<Entry>> read(
      List<TableRevision> planned, List<ReadKey> keys, boolean consistent, Deadline deadline) {
    return reads.read(planned, keys, deadline);
  }

  @Override
  public CompletionStage<Page> range(RangeRequest request, Deadline deadline) {
    return segments.read(
        request,
        deadline,
        () -> database.submitRangeRead(c -> ranges.indexedPage(c, request), deadline),
        () -> database.submitRangeRead(c -> ranges.page(c, request), deadline));
  }

  @Override
  public CompletionStage<CommitOutcome> commit(Batch batch, Deadline deadline) {
    CommitBatch operation = new CommitBatch(catalog, cache, batch);
    try {
      batch.requireWithin(MAX_BATCH_ENTRIES, MAX_BATCH_BYTES);
    } catch (LimitExceededException e) {
      return CompletableFuture.failedStage(e);
    }
    return database.submit(operation, deadline).thenApply(this::outcome);
  }

  private CommitOutcome outcome(WriteOutcome<CommitOutcome> written) {
    if (written instanceof WriteOutcome.Committed<CommitOutcome> done) {
      return done.result();
    }
    if (written instanceof WriteOutcome.NotApplied<CommitOutcome> notApplied) {
      return new CommitOutcome.Transient(notApplied.reason());
    }
    if (written instanceof WriteOutcome.Unknown<CommitOutcome> unknown) {
      return new CommitOutcome.Unknown(unknown.reason());
    }
    Exception cause = ((WriteOutcome.Failed<CommitOutcome>) written).cause();
    if (cause instanceof LimitExceededException tooLarge) {
      throw tooLarge;
    }
    throw new InternalException(
        "Instance '" + instance + "': a batch failed: " + cause.getMessage(), cause);
  }

  @Override
  public void load(TableRevision table, int space, List<Entry> entries, Deadline deadline) {
    List<Database.Operation<TableOperations.Result<Boolean>>> chunks = new ArrayList<>();
    int from = 0;
    long pendingBytes = 0;
    while (from < entries.size()) {
      int to = from;
      while (to < entries.size() && to - from < LOAD_ENTRIES && pendingBytes < LOAD_BYTES) {
        pendingBytes += entries.get(to++).value().length();
      }
      List<Entry> chunk = entries.subList(from, to);
      chunks.add(connection -> loadChunk(connection, table, space, chunk));
      from = to;
      if (pendingBytes >= LOAD_BYTES || chunks.size() == LOAD_CHUNKS || from == entries.size()) {
        database.writeAll(chunks, deadline).forEach(TableOperations.Result::orThrow);
        chunks.clear();
        pendingBytes = 0;
      }
    }
  }

  private TableOperations.Result<Boolean> loadChunk(
      Connection connection, TableRevision planned, int space, List<Entry> entries)
      throws SQLException {
    CommitOutcome.Stale stale = catalog.fence(planned);
    if (stale != null) {
      return TableOperations.Result.rejected(stale.exception());
    }
    TableRow row = catalog.require(planned.table());
    Relation relation = row.relation(space);
    for (Entry entry : entries) {
      if (space == Spaces.ITEMS) {
        cache.recordWrite(EntryRing.CacheKey.of(row.number(), entry.key()), entry);
      }
      Rows.put(connection, relation, entry.key(), entry.writeId(), entry.value());
    }
    return TableOperations.Result.of(true);
  }

  /** Loads are committed as durably as batches, so nothing is left to flush. */
  @Override
  public boolean flush(Deadline deadline) {
    return true;
  }

  @Override
  public SpaceSize measure(TableRevision table, int space, Deadline deadline) {
    return database.read(c -> ranges.measure(c, table, space), deadline);
  }

  /** Returns the instance's limits, which also apply while no database is open. */
  public static Limits limits(int permits, Permits slots) {
    int free = slots.free();
    // A snapshot or copy takes one of each. The slots run out first, since there are never more.
    int freePermits = permits - (slots.total() - free);
    return new Limits(
        MAX_BATCH_ENTRIES, MAX_BATCH_BYTES, permits, freePermits, slots.total(), free);
  }

  @Override
  public Limits limits() {
    return limits(permits, slots);
  }

  @Override
  public void abort() {
    database.abort("the instance was stopped");
  }

  @Override
  public Diagnostics diagnostics() {
    return this;
  }

  @Override
  public List<Gauge> gauges() {
    return database.inMemory()
        ? List.of()
        : List.of(new Gauge("log_bytes", database.logBytes(), "Write-ahead log size"));
  }
}
