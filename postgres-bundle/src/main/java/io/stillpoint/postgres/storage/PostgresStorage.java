package io.stillpoint.postgres.storage;

import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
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
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.Permits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The storage that an instance registers. It keeps nothing: tables, fences and entries are in the
 * database, which other servers may use too. Calls go to the database that is open now, and are
 * transient while none is.
 */
public final class PostgresStorage implements StorageEngine, AutoCloseable {
  /** 100 items with 25 indexes, old and new entries, tokens, and a dirty key for each. */
  static final int MAX_BATCH_ENTRIES = 100 * (2 + 2 * 25) + 2 * 100;

  static final long MAX_BATCH_BYTES = 64L << 20;

  private static final long IDLE_SECONDS = 10;

  /** From this delay on a delete never happens at once (DROP-10). */
  private static final Duration AT_ONCE = Duration.ofSeconds(1);

  private final Supplier<Databases> current;
  private final Permits permits;
  private final Duration controlPlaneDelay;
  private final Poller poller;
  private final Runnable onAbort;
  private final ThreadPoolExecutor threads;
  private final Committer committer;
  private final GroupedReads reads;

  /**
   * @param current the open databases; throws TransientException while there is none
   * @param poller told when there are relations to drop; its state is among the live numbers
   */
  public PostgresStorage(
      Supplier<Databases> current,
      Permits permits,
      Duration controlPlaneDelay,
      Poller poller,
      Runnable onAbort) {
    this.current = current;
    this.permits = permits;
    this.controlPlaneDelay = controlPlaneDelay;
    this.poller = poller;
    this.onAbort = onAbort;
    threads =
        new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            task -> {
              Thread thread = new Thread(task, "stillpoint-postgres-call");
              thread.setDaemon(true);
              return thread;
            },
            (task, closed) -> task.run());
    committer = new Committer(this::data, threads);
    reads = new GroupedReads(this::data, threads);
  }

  /** Where entries are read and written. */
  private Database data() {
    return current.get().data();
  }

  @Override
  public String join(String cluster, Deadline deadline) {
    return current.get().layout().join(cluster, deadline);
  }

  @Override
  public StoredTable create(NewTable table, Deadline deadline) {
    return orWake(Wake.TABLE_DELETED, () -> current.get().layout().create(table, deadline));
  }

  /** A change that fails, or whose end is unknown, may have begun what is left to be dropped. */
  private <T> T orWake(Wake why, Supplier<T> change) {
    try {
      return change.get();
    } catch (StorageException e) {
      poller.wake(why);
      throw e;
    }
  }

  @Override
  public Optional<StoredTable> describe(TableId table, Deadline deadline) {
    return current.get().layout().describe(table, deadline);
  }

  @Override
  public List<StoredTable> tables(Deadline deadline) {
    return current.get().layout().tables(deadline);
  }

  @Override
  public StoredTable alter(
      TableId table,
      long expectedRevision,
      Bytes document,
      Set<Integer> spaces,
      Deadline deadline) {
    try {
      return current.get().layout().alter(table, expectedRevision, document, spaces, deadline);
    } finally {
      poller.wake(Wake.TABLE_CHANGED);
    }
  }

  @Override
  public Optional<StoredTable> delete(TableRevision table, Deadline deadline) {
    long delay = controlPlaneDelay.compareTo(AT_ONCE) < 0 ? 0 : controlPlaneDelay.toMillis();
    Optional<StoredTable> left =
        orWake(Wake.TABLE_DELETED, () -> current.get().layout().delete(table, delay, deadline));
    if (left.isPresent()) {
      poller.wake(Wake.TABLE_DELETED);
    }
    return left;
  }

  /** Every read sees what was acknowledged, whether or not it must. */
  @Override
  public List<Entry> read(
      List<TableRevision> tables, List<ReadKey> keys, boolean consistent, Deadline deadline) {
    return tables.size() == 1 && keys.size() == 1
        ? Collections.singletonList(reads.read(tables.get(0), keys.get(0), deadline))
        : new Reads(data()).read(tables, keys, deadline);
  }

  /** One entry, whose statement others' reads share; more of them are one's own statement. */
  @Override
  public Optional<CompletionStage<List<Entry>>> beginRead(
      List<TableRevision> tables, List<ReadKey> keys, boolean consistent, Deadline deadline) {
    return tables.size() == 1 && keys.size() == 1
        ? Optional.of(
            reads.begin(tables.get(0), keys.get(0), deadline).thenApply(Collections::singletonList))
        : Optional.empty();
  }

  @Override
  public Page range(RangeRequest request, Deadline deadline) {
    return new Ranges(new Reads(data())).page(request, deadline);
  }

  @Override
  public CompletionStage<CommitOutcome> commit(Batch batch, Deadline deadline) {
    try {
      batch.requireWithin(MAX_BATCH_ENTRIES, MAX_BATCH_BYTES);
      requireServing();
    } catch (TransientException e) {
      return CompletableFuture.completedStage(new CommitOutcome.Transient(e.getMessage()));
    } catch (StorageException e) {
      return CompletableFuture.failedStage(e);
    }
    return committer.commit(batch, deadline);
  }

  /** Refuses on the caller's thread what no other has to begin. */
  private void requireServing() {
    Databases unused = current.get();
  }

  @Override
  public boolean commitMayBlock() {
    return false;
  }

  @Override
  public Optional<KeyLock> lock(List<TableRevision> tables, List<ReadKey> keys, Deadline deadline) {
    return Optional.of(LockedKeys.lock(data(), tables, keys, deadline));
  }

  @Override
  public void load(TableRevision table, int space, List<Entry> entries, Deadline deadline) {
    new Loads(data()).load(table, space, entries, deadline);
  }

  @Override
  public SpaceSize measure(TableRevision table, int space, Deadline deadline) {
    return new Ranges(new Reads(data())).measure(table, space, deadline);
  }

  @Override
  public Limits limits() {
    int free = permits.free();
    return new Limits(
        MAX_BATCH_ENTRIES, MAX_BATCH_BYTES, permits.total(), free, permits.total(), free);
  }

  @Override
  public Diagnostics diagnostics() {
    return new Diagnostics() {
      @Override
      public List<Gauge> gauges() {
        try {
          Databases now = current.get();
          List<Gauge> numbers = new ArrayList<>(now.data().numbers(""));
          if (!now.areOne()) {
            numbers.addAll(now.catalog().numbers("catalog_"));
          }
          poller.state().ifPresent(state -> numbers.addAll(state.numbers()));
          return numbers;
        } catch (TransientException e) {
          return List.of();
        }
      }

      @Override
      public List<DeferredDrop> deferredDrops() {
        return poller.state().stream()
            .flatMap(state -> state.deferred().stream())
            .map(
                one ->
                    new DeferredDrop(
                        one.table(), one.holders().stream().map(Holder::shown).toList()))
            .toList();
      }

      @Override
      public List<Orphan> orphans(Deadline deadline) {
        return new Orphans(current.get()).find(deadline);
      }

      @Override
      public List<String> reclaim(List<String> names, Deadline deadline) {
        return new Orphans(current.get()).reclaim(names, deadline);
      }
    };
  }

  @Override
  public void abort() {
    onAbort.run();
  }

  /** Lets its threads end with their calls, after {@link #abort}. */
  @Override
  public void close() {
    threads.shutdown();
  }
}
