package io.stillpoint.postgres.storage;

import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.InternalException;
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
import io.stillpoint.postgres.catalog.Databases;
import io.stillpoint.postgres.catalog.Orphans;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.support.concurrent.BlockingCalls;
import io.stillpoint.support.concurrent.Failures;
import io.stillpoint.support.concurrent.Permits;
import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.support.drop.DropPoller;
import io.stillpoint.support.drop.WakeReason;
import io.stillpoint.support.segment.SegmentIndexer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements the storage contract on PostgreSQL. It caches nothing, because other servers may use
 * the same database. Calls fail with a transient error while the instance is not connected.
 * Thread-safe.
 */
public final class PostgresStorage implements StorageEngine, AutoCloseable {
  /**
   * Fits a transaction of 100 items, each with old and new entries in 25 indexes, plus idempotency
   * tokens and dirty keys.
   */
  static final int MAX_BATCH_ENTRIES = 100 * (2 + 2 * 25) + 2 * 100;

  static final long MAX_BATCH_BYTES = 64L << 20;

  private static final long IDLE_SECONDS = 10;

  /** Deletes ignore a control-plane delay shorter than this (DROP-10). */
  private static final Duration MIN_DELETE_DELAY = Duration.ofSeconds(1);

  private final Supplier<Databases> current;
  private final Permits permits;
  private final int slots;
  private final Duration controlPlaneDelay;
  private final DropPoller poller;
  private final Runnable onAbort;
  private volatile @Nullable String joinedDeployment;
  private final ThreadPoolExecutor executor;
  private final Committer committer;
  private final OutboxAdvancer outboxes;
  private final BlockingCalls calls;
  private final BulkConnections bulk;
  private final GroupedReads reads;
  private final RangeRouter ranges;
  private final SegmentIndexer segments;

  /**
   * Creates the storage engine.
   *
   * @param current supplies the open databases, or throws {@code TransientException} if the
   *     instance is not connected
   * @param connections the size of the data database's pool
   * @param poller woken when there may be relations to drop
   * @param onAbort aborts the instance's calls
   */
  public PostgresStorage(
      String instance,
      Supplier<Databases> current,
      int connections,
      Permits permits,
      int slots,
      Duration controlPlaneDelay,
      DropPoller poller,
      Runnable onAbort) {
    this.current = current;
    this.permits = permits;
    this.slots = slots;
    this.controlPlaneDelay = controlPlaneDelay;
    this.poller = poller;
    this.onAbort = onAbort;
    executor =
        new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            Threads.factory("stillpoint-postgres-call"),
            (task, closed) -> task.run());
    calls = new BlockingCalls("stillpoint-postgres-read", connections);
    committer = new Committer(this::data, connections, executor);
    outboxes = new OutboxAdvancer(this::data, executor);
    reads = new GroupedReads(this::data, executor, calls);
    bulk = new BulkConnections(connections, permits);
    ranges = new RangeRouter(this::data, executor, calls, bulk);
    segments =
        new SegmentIndexer(
            instance, (table, space) -> new SegmentIndex(Relation.of(table, space)).build(data()));
  }

  private Database data() {
    return current.get().data();
  }

  @Override
  public String join(String deployment, Deadline deadline) {
    String joined = current.get().layout().join(deployment, deadline);
    joinedDeployment = joined;
    return joined;
  }

  /** Binds reopened databases, which may have been recreated, to the deployment joined earlier. */
  public void rejoin(Databases databases, Deadline deadline) {
    String deployment = joinedDeployment;
    if (deployment != null && !databases.layout().join(deployment, deadline).equals(deployment)) {
      throw new InternalException(
          "The database now belongs to another deployment. Restore the right backup.");
    }
  }

  @Override
  public StoredTable create(NewTable table, Deadline deadline) {
    return wakePollerOnFailure(
        WakeReason.CREATION_FAILED, () -> current.get().layout().create(table, deadline));
  }

  /**
   * Runs a table operation and wakes the poller if it fails, because it may have left relations to
   * drop.
   */
  private <T> T wakePollerOnFailure(WakeReason reason, Supplier<T> change) {
    try {
      return change.get();
    } catch (StorageException e) {
      poller.wake(reason);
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
      poller.wake(WakeReason.TABLE_CHANGED);
    }
  }

  @Override
  public Optional<StoredTable> delete(TableRevision table, Deadline deadline) {
    long delay =
        controlPlaneDelay.compareTo(MIN_DELETE_DELAY) < 0 ? 0 : controlPlaneDelay.toMillis();
    Optional<StoredTable> deleting =
        wakePollerOnFailure(
            WakeReason.TABLE_DELETED, () -> current.get().layout().delete(table, delay, deadline));
    if (deleting.isPresent()) {
      poller.wake(WakeReason.TABLE_DELETED);
    }
    return deleting;
  }

  /** Reads entries. All reads are strongly consistent, regardless of {@code consistent}. */
  @Override
  public CompletionStage<List<Entry>> read(
      List<TableRevision> tables, List<ReadKey> keys, boolean consistent, Deadline deadline) {
    return reads.read(tables, keys, deadline);
  }

  @Override
  public CompletionStage<Page> range(RangeRequest request, Deadline deadline) {
    return segments.read(
        request,
        deadline,
        () -> ranges.readIndexed(request, deadline),
        () -> ranges.read(request, deadline));
  }

  @Override
  public CompletionStage<CommitOutcome> commit(Batch batch, Deadline deadline) {
    try {
      batch.requireWithin(MAX_BATCH_ENTRIES, MAX_BATCH_BYTES);
      requireServing();
    } catch (TransientException e) {
      return CompletableFuture.completedStage(new CommitOutcome.Transient(Failures.message(e)));
    } catch (StorageException e) {
      return CompletableFuture.failedStage(e);
    }
    return outboxes.observe(batch, committer.commit(batch, deadline));
  }

  /** Fails on the caller's thread if the instance is not connected, to avoid a needless handoff. */
  private void requireServing() {
    var _ = current.get();
  }

  @Override
  public Optional<KeyLock> lock(List<TableRevision> tables, List<ReadKey> keys, Deadline deadline) {
    return Optional.of(PostgresKeyLock.lock(data(), tables, keys, deadline));
  }

  @Override
  public void load(TableRevision table, int space, List<Entry> entries, Deadline deadline) {
    bulk.call(
        deadline,
        () -> {
          new BulkLoader(data()).load(table, space, entries, deadline);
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
    return new SpaceSizeEstimator(table, space).measure(new EntryReader(data()), deadline);
  }

  @Override
  public Limits limits() {
    int free = permits.free();
    return new Limits(MAX_BATCH_ENTRIES, MAX_BATCH_BYTES, permits.total(), free, slots, slots);
  }

  @Override
  public Diagnostics diagnostics() {
    return new Diagnostics() {
      @Override
      public List<Gauge> gauges() {
        try {
          Databases databases = current.get();
          List<Gauge> gauges = new ArrayList<>(databases.data().gauges(""));
          if (!databases.isShared()) {
            gauges.addAll(databases.catalog().gauges("catalog_"));
          }
          gauges.add(
              new Gauge(
                  "blocking_sessions",
                  databases.blockingSessions(),
                  "Sessions that block requests"));
          gauges.addAll(poller.state().gauges());
          return gauges;
        } catch (TransientException e) {
          return List.of();
        }
      }

      @Override
      public Optional<String> primary() {
        return connected().map(Databases::primary);
      }

      @Override
      public List<String> warnings() {
        return connected().map(Databases::warnings).orElse(List.of());
      }

      private Optional<Databases> connected() {
        try {
          return Optional.of(current.get());
        } catch (TransientException e) {
          return Optional.empty();
        }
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

  /** Lets the worker threads exit once their calls finish. Call after {@link #abort}. */
  @Override
  public void close() {
    executor.shutdown();
    calls.close();
    segments.close();
  }
}
