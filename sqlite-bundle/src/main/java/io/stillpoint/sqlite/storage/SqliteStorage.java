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
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.sqlite.database.Connection;
import io.stillpoint.sqlite.database.Database;
import io.stillpoint.sqlite.database.Written;
import io.stillpoint.support.concurrent.Permits;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The storage contract on one open database. */
public final class SqliteStorage implements StorageEngine, Diagnostics {
  /**
   * 100 items with 25 index entries each, old ones removed and new ones put, and their tokens; a
   * dirty key for each item and token.
   */
  private static final int MAX_BATCH_ENTRIES = 100 * (2 + 2 * 25) + 2 * 100;

  private static final long MAX_BATCH_BYTES = 64L << 20;

  /** Small, since the writer ends a transaction between two pieces when others should not wait. */
  private static final int LOAD_ENTRIES = 256;

  /** What one transaction of a load writes, about. */
  private static final long LOAD_BYTES = 1L << 20;

  /** Pieces that may share a transaction, and so a sync. */
  private static final int LOAD_PIECES = 8;

  /** Below it a deletion may be complete when it is answered (DROP-10). */
  private static final Duration AT_ONCE = Duration.ofSeconds(1);

  private final String instance;
  private final Database database;
  private final Catalog catalog;
  private final Permits slots;
  private final Reads reads;
  private final Ranges ranges;
  private final Tables tables;
  private final Reclaimer reclaimer;
  private final Duration controlPlaneDelay;

  private SqliteStorage(
      String instance,
      Database database,
      Catalog catalog,
      Permits slots,
      Duration controlPlaneDelay) {
    this.instance = instance;
    this.database = database;
    this.catalog = catalog;
    this.slots = slots;
    this.controlPlaneDelay = controlPlaneDelay;
    reads = new Reads(catalog);
    ranges = new Ranges(reads);
    tables = new Tables(catalog);
    reclaimer = new Reclaimer(instance, database, catalog, controlPlaneDelay);
  }

  /** Loads the catalog and begins to serve. */
  public static SqliteStorage start(
      String instance, Database database, Permits slots, Duration controlPlaneDelay) {
    Catalog catalog = database.read(Catalog::load, Deadline.after(Duration.ofSeconds(30)));
    SqliteStorage storage =
        new SqliteStorage(instance, database, catalog, slots, controlPlaneDelay);
    database.start(catalog);
    storage.reclaimer.start();
    return storage;
  }

  /** Ends its own thread; the database is ended by whoever opened it. */
  public void stop() {
    reclaimer.stop();
  }

  @Override
  public String join(String cluster, Deadline deadline) {
    return database.change(connection -> join(connection, cluster), deadline);
  }

  private static String join(Connection connection, String cluster) throws SQLException {
    PreparedStatement insert =
        connection.prepare("INSERT INTO meta VALUES ('cluster', ?) ON CONFLICT DO NOTHING");
    insert.setString(1, cluster);
    insert.executeUpdate();
    try (ResultSet rows =
        connection.prepare("SELECT value FROM meta WHERE name = 'cluster'").executeQuery()) {
      rows.next();
      return rows.getString(1);
    }
  }

  @Override
  public StoredTable create(NewTable table, Deadline deadline) {
    return database.change(c -> tables.create(c, table), deadline).orThrow();
  }

  @Override
  public Optional<StoredTable> describe(TableId table, Deadline deadline) {
    return database.read(
        connection -> Optional.ofNullable(catalog.committed().get(table)).map(TableRow::table),
        deadline);
  }

  @Override
  public List<StoredTable> tables(Deadline deadline) {
    return database.read(
        connection ->
            catalog.committed().values().stream()
                .map(TableRow::table)
                .sorted(
                    Comparator.comparing((StoredTable table) -> Bytes.utf8(table.account()))
                        .thenComparing(table -> Bytes.utf8(table.name())))
                .toList(),
        deadline);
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
            .change(c -> tables.alter(c, table, expectedRevision, document, spaces), deadline)
            .orThrow();
    reclaimer.wake();
    return altered;
  }

  @Override
  public Optional<StoredTable> delete(TableRevision table, Deadline deadline) {
    boolean atOnce = controlPlaneDelay.compareTo(AT_ONCE) < 0;
    Optional<StoredTable> left =
        database.change(c -> tables.delete(c, table, atOnce), deadline).orThrow();
    if (left.isPresent()) {
      reclaimer.wake();
    }
    return left;
  }

  @Override
  public List<Entry> read(
      List<TableRevision> planned, List<ReadKey> keys, boolean consistent, Deadline deadline) {
    if (keys.size() == 1 && planned.size() == 1) {
      Entry entry = database.read(c -> reads.one(c, planned.get(0), keys.get(0)), deadline);
      // List.of refuses null.
      List<Entry> entries = new ArrayList<>(1);
      entries.add(entry);
      return entries;
    }
    return database.read(c -> reads.several(c, planned, keys), deadline);
  }

  @Override
  public Page range(RangeRequest request, Deadline deadline) {
    return database.read(c -> ranges.page(c, request), deadline);
  }

  @Override
  public CompletionStage<CommitOutcome> commit(Batch batch, Deadline deadline) {
    CommitBatch operation = new CommitBatch(catalog, batch);
    try {
      batch.requireWithin(MAX_BATCH_ENTRIES, MAX_BATCH_BYTES);
    } catch (LimitExceededException e) {
      return CompletableFuture.failedStage(e);
    }
    return database.submit(operation, deadline).thenApply(this::outcome);
  }

  private CommitOutcome outcome(Written<CommitOutcome> written) {
    if (written instanceof Written.Done<CommitOutcome> done) {
      return done.result();
    }
    if (written instanceof Written.NotApplied<CommitOutcome> not) {
      return new CommitOutcome.Transient(not.reason());
    }
    if (written instanceof Written.Unknown<CommitOutcome> unknown) {
      return new CommitOutcome.Unknown(unknown.reason());
    }
    Exception cause = ((Written.Failed<CommitOutcome>) written).cause();
    throw new InternalException(
        "Instance '" + instance + "': a batch failed: " + cause.getMessage(), cause);
  }

  @Override
  public void load(TableRevision table, int space, List<Entry> entries, Deadline deadline) {
    List<Database.Operation<Tables.Answer<Boolean>>> pieces = new ArrayList<>();
    int from = 0;
    long together = 0;
    while (from < entries.size()) {
      int to = from;
      while (to < entries.size() && to - from < LOAD_ENTRIES && together < LOAD_BYTES) {
        together += entries.get(to++).value().length();
      }
      List<Entry> piece = entries.subList(from, to);
      pieces.add(connection -> loadPiece(connection, table, space, piece));
      from = to;
      if (together >= LOAD_BYTES || pieces.size() == LOAD_PIECES || from == entries.size()) {
        database.changeAll(pieces, deadline).forEach(Tables.Answer::orThrow);
        pieces.clear();
        together = 0;
      }
    }
  }

  private Tables.Answer<Boolean> loadPiece(
      Connection connection, TableRevision planned, int space, List<Entry> entries)
      throws SQLException {
    TableRow row = catalog.current(planned.table());
    CommitOutcome.Stale stale = planned.fence(row == null ? null : row.table());
    if (stale != null) {
      return Tables.Answer.refused(stale.exception());
    }
    Relation relation = row.relation(space);
    for (Entry entry : entries) {
      Rows.put(connection, relation, entry.key(), entry.writeId(), entry.value());
    }
    return Tables.Answer.of(true);
  }

  @Override
  public SpaceSize measure(TableRevision table, int space, Deadline deadline) {
    return database.read(c -> ranges.measure(c, table, space), deadline);
  }

  /** Limits that belong to the instance and not to the database that is open now. */
  public static Limits limits(Permits slots) {
    int free = slots.free();
    return new Limits(MAX_BATCH_ENTRIES, MAX_BATCH_BYTES, slots.total(), free, slots.total(), free);
  }

  @Override
  public Limits limits() {
    return limits(slots);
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
        : List.of(
            new Gauge(
                "log_bytes",
                database.logBytes(),
                "size of the write-ahead log; it grows with what is written while a snapshot is"
                    + " open"));
  }
}
