package io.stillpoint.engine.dynamodb.dispatch;

import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.KeyLock;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.engine.item.write.Commits;
import io.stillpoint.format.table.SystemTables;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.support.concurrent.Threads;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** Wraps real storage so that a test can count, delay, replace or fail commits and reads. */
final class FaultyStorage implements StorageEngine {
  /** Replaces a commit. */
  interface Commit {
    CommitOutcome commit(StorageEngine real, Batch batch, Deadline deadline);
  }

  /** Runs before each read by key. */
  interface BeforeRead {
    void run(StorageEngine real);
  }

  /** Runs before each range read. */
  interface BeforeRange {
    void run(StorageEngine real, Deadline deadline);
  }

  /** Runs the hooks, which may block. */
  private static final Executor HOOKS =
      Executors.newCachedThreadPool(Threads.factory("faulty-storage"));

  /** Counts the batches that contain a put or delete. */
  final AtomicInteger commits = new AtomicInteger();

  volatile Commit onCommit = Commits::commit;

  /** Replaces the commit of a batch that contains only checks. */
  volatile Commit onCheck = Commits::commit;

  volatile Runnable beforeAlter = () -> {};
  volatile BeforeRead beforeRead = real -> {};
  volatile BeforeRange beforeRange = (real, deadline) -> {};

  /** Sees each range read on its caller's thread. */
  volatile Consumer<RangeRequest> onRange = request -> {};

  /** The thread that started the latest read or commit. */
  volatile Thread lastCaller;

  private final AtomicReference<CompletableFuture<Void>> heldRead = new AtomicReference<>();
  private final StorageEngine real;

  FaultyStorage(StorageEngine real) {
    this.real = real;
  }

  /**
   * Makes the next read by key run on its caller's thread, and delays its result until the returned
   * future is completed.
   */
  CompletableFuture<Void> holdNextReadResult() {
    CompletableFuture<Void> release = new CompletableFuture<>();
    heldRead.set(release);
    return release;
  }

  @Override
  public CompletionStage<CommitOutcome> commit(Batch batch, Deadline deadline) {
    if (batch.tables().get(0).table().equals(SystemTables.STAMPS.id())) {
      // The hooks are for the write that follows this notice.
      return real.commit(batch, deadline);
    }
    boolean checksOnly =
        batch.changes().stream().allMatch(change -> change.kind() == Change.Kind.CHECK);
    Commit commit = checksOnly ? onCheck : onCommit;
    if (!checksOnly) {
      commits.incrementAndGet();
    }
    lastCaller = Thread.currentThread();
    return Stages.offload(HOOKS, () -> commit.commit(real, batch, deadline));
  }

  @Override
  public CompletionStage<List<Entry>> read(
      List<TableRevision> tables, List<ReadKey> keys, boolean consistent, Deadline deadline) {
    lastCaller = Thread.currentThread();
    CompletableFuture<Void> release = heldRead.getAndSet(null);
    if (release != null) {
      List<Entry> entries = Stages.await(real.read(tables, keys, consistent, deadline));
      return release.thenApply(released -> entries);
    }
    return CompletableFuture.runAsync(() -> beforeRead.run(real), HOOKS)
        .thenCompose(ran -> real.read(tables, keys, consistent, deadline));
  }

  @Override
  public Optional<KeyLock> lock(List<TableRevision> tables, List<ReadKey> keys, Deadline deadline) {
    return real.lock(tables, keys, deadline);
  }

  @Override
  public CompletionStage<Page> range(RangeRequest request, Deadline deadline) {
    lastCaller = Thread.currentThread();
    onRange.accept(request);
    return CompletableFuture.runAsync(() -> beforeRange.run(real, deadline), HOOKS)
        .thenCompose(ran -> real.range(request, deadline));
  }

  @Override
  public String join(String deployment, Deadline deadline) {
    return real.join(deployment, deadline);
  }

  @Override
  public StoredTable create(NewTable table, Deadline deadline) {
    return real.create(table, deadline);
  }

  @Override
  public Optional<StoredTable> describe(TableId table, Deadline deadline) {
    return real.describe(table, deadline);
  }

  @Override
  public List<StoredTable> tables(Deadline deadline) {
    return real.tables(deadline);
  }

  @Override
  public StoredTable alter(
      TableId table, long expected, Bytes document, Set<Integer> spaces, Deadline deadline) {
    beforeAlter.run();
    return real.alter(table, expected, document, spaces, deadline);
  }

  @Override
  public Optional<StoredTable> delete(TableRevision table, Deadline deadline) {
    return real.delete(table, deadline);
  }

  @Override
  public void load(TableRevision table, int space, List<Entry> entries, Deadline deadline) {
    real.load(table, space, entries, deadline);
  }

  @Override
  public SpaceSize measure(TableRevision table, int space, Deadline deadline) {
    return real.measure(table, space, deadline);
  }

  @Override
  public Limits limits() {
    return real.limits();
  }

  @Override
  public void abort() {
    real.abort();
  }
}
