package io.stillpoint.engine.conduct;

import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.backend.ScanOrder;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.OutcomeUnknownException;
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
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * An instance's storage as the engine calls it. What the backend throws beside the errors of the
 * contract becomes one of them, and answers that cannot be are errors too, so that a defect of a
 * backend ends in one call and never in an answer to a client.
 */
public final class GuardedStorage implements StorageEngine {
  /** For what never blocks: one that does is noticed like any other. */
  private static final Duration AT_ONCE = Duration.ofSeconds(1);

  private final StorageEngine storage;
  private final Conduct conduct;
  private final Answers answers;

  /**
   * @param order the one that the instance declares
   */
  public GuardedStorage(StorageEngine storage, ScanOrder order, Conduct conduct) {
    this.storage = storage;
    this.conduct = conduct;
    answers = new Answers(order);
  }

  private <T> T read(String what, Deadline deadline, Supplier<T> call) {
    return guarded(what, deadline, call, false);
  }

  private <T> T change(String what, Deadline deadline, Supplier<T> call) {
    return guarded(what, deadline, call, true);
  }

  private <T> T guarded(String what, Deadline deadline, Supplier<T> call, boolean changes) {
    RunningCall running = conduct.begin(what, deadline);
    try {
      return guarded(what, call, changes, running);
    } finally {
      conduct.end(running);
    }
  }

  /**
   * @param running the call, which may have been ended from outside; null if it cannot be
   */
  private <T> T guarded(String what, Supplier<T> call, boolean changes, RunningCall running) {
    try {
      return call.get();
    } catch (StorageException | OutOfMemoryError e) {
      // The contract's own, or the whole process's trouble.
      throw e;
    } catch (RuntimeException | Error e) {
      if (running == null || !running.wasEnded()) {
        conduct.failed("threw " + e + " in " + what, e);
      }
      throw failed(what, e, changes);
    }
  }

  private static StorageException failed(String what, Throwable cause, boolean changes) {
    String sentence = "the backend failed in " + what;
    return changes
        ? new OutcomeUnknownException(sentence, cause)
        : new InternalException(sentence, cause);
  }

  /** What a stage of the backend's comes to; it ends even if that does not. */
  private <T> CompletionStage<T> watched(
      String what, Deadline deadline, CompletionStage<T> stage, boolean changes) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    RunningCall running =
        conduct.begin(
            what, deadline, () -> answer.completeExceptionally(failed(what, null, changes)));
    stage.whenComplete(
        (result, failure) -> {
          conduct.end(running);
          Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
          if (cause == null && result != null) {
            answer.complete(result);
          } else if (cause instanceof StorageException || cause instanceof OutOfMemoryError) {
            answer.completeExceptionally(cause);
          } else {
            conduct.failed("ended a " + what + " with " + cause, cause);
            answer.completeExceptionally(failed(what, cause, changes));
          }
        });
    return answer;
  }

  /** An answer that has no problem. */
  private <T> T sound(T answer, String problem) {
    if (problem == null) {
      return answer;
    }
    conduct.failed(problem, null);
    throw new InternalException("the backend " + problem);
  }

  @Override
  public String join(String cluster, Deadline deadline) {
    return change("join", deadline, () -> storage.join(cluster, deadline));
  }

  @Override
  public StoredTable create(NewTable table, Deadline deadline) {
    return change("create", deadline, () -> storage.create(table, deadline));
  }

  @Override
  public Optional<StoredTable> describe(TableId table, Deadline deadline) {
    return read("describe", deadline, () -> storage.describe(table, deadline));
  }

  @Override
  public List<StoredTable> tables(Deadline deadline) {
    return read("tables", deadline, () -> storage.tables(deadline));
  }

  @Override
  public StoredTable alter(
      TableId table,
      long expectedRevision,
      Bytes document,
      Set<Integer> spaces,
      Deadline deadline) {
    return change(
        "alter",
        deadline,
        () -> storage.alter(table, expectedRevision, document, spaces, deadline));
  }

  @Override
  public Optional<StoredTable> delete(TableRevision table, Deadline deadline) {
    return change("delete", deadline, () -> storage.delete(table, deadline));
  }

  @Override
  public Optional<StoredTable> delete(TableId table, Deadline deadline) {
    return change("delete", deadline, () -> storage.delete(table, deadline));
  }

  @Override
  public List<Entry> read(
      List<TableRevision> tables, List<ReadKey> keys, boolean consistent, Deadline deadline) {
    List<Entry> entries =
        read("read", deadline, () -> storage.read(tables, keys, consistent, deadline));
    return sound(entries, answers.problem(keys, entries));
  }

  @Override
  public Optional<CompletionStage<List<Entry>>> beginRead(
      List<TableRevision> tables, List<ReadKey> keys, boolean consistent, Deadline deadline) {
    return guarded(
            "read",
            () -> Objects.requireNonNull(storage.beginRead(tables, keys, consistent, deadline)),
            false,
            null)
        .map(
            stage ->
                watched("read", deadline, stage, false)
                    .thenApply(entries -> sound(entries, answers.problem(keys, entries))));
  }

  @Override
  public Page range(RangeRequest request, Deadline deadline) {
    Page page = read("range", deadline, () -> storage.range(request, deadline));
    return sound(page, answers.problem(request, page));
  }

  @Override
  public CompletionStage<CommitOutcome> commit(Batch batch, Deadline deadline) {
    CompletionStage<CommitOutcome> stage;
    try {
      // One that keeps no thread is watched by its stage alone.
      stage =
          commitMayBlock()
              ? change("commit", deadline, () -> storage.commit(batch, deadline))
              : guarded("commit", () -> storage.commit(batch, deadline), true, null);
    } catch (StorageException e) {
      return CompletableFuture.failedStage(e);
    }
    if (stage == null) {
      conduct.failed("answered a commit with null", null);
      return CompletableFuture.failedStage(
          new OutcomeUnknownException("the backend answered a commit with null"));
    }
    return watched("commit", deadline, stage, true);
  }

  @Override
  public boolean commitMayBlock() {
    return storage.commitMayBlock();
  }

  @Override
  public Optional<KeyLock> lock(List<TableRevision> tables, List<ReadKey> keys, Deadline deadline) {
    Optional<KeyLock> held =
        read("lock", deadline, () -> Objects.requireNonNull(storage.lock(tables, keys, deadline)));
    return held.map(locked -> new GuardedKeys(locked, keys, deadline));
  }

  /** Locked keys, whose calls are guarded as the storage's own. */
  private final class GuardedKeys implements KeyLock {
    private final KeyLock held;
    private final List<Entry> entries;
    private final Deadline deadline;

    GuardedKeys(KeyLock held, List<ReadKey> keys, Deadline deadline) {
      this.held = held;
      this.deadline = deadline;
      boolean isSound = false;
      try {
        List<Entry> found = read("lock", deadline, held::entries);
        entries = sound(found, answers.problem(keys, found));
        isSound = true;
      } finally {
        if (!isSound) {
          close();
        }
      }
    }

    @Override
    public List<Entry> entries() {
      return entries;
    }

    @Override
    public CommitOutcome commit(Batch batch) {
      return change("commit", deadline, () -> Objects.requireNonNull(held.commit(batch)));
    }

    @Override
    public void close() {
      Void unused =
          read(
              "unlock",
              deadline,
              () -> {
                held.close();
                return null;
              });
    }
  }

  @Override
  public void load(TableRevision table, int space, List<Entry> entries, Deadline deadline) {
    change(
        "load",
        deadline,
        () -> {
          storage.load(table, space, entries, deadline);
          return null;
        });
  }

  @Override
  public SpaceSize measure(TableRevision table, int space, Deadline deadline) {
    return read("measure", deadline, () -> storage.measure(table, space, deadline));
  }

  @Override
  public Limits limits() {
    return read("limits", Deadline.after(AT_ONCE), storage::limits);
  }

  @Override
  public Diagnostics diagnostics() {
    return new Diagnostics() {
      @Override
      public List<Gauge> gauges() {
        return storage.diagnostics().gauges();
      }

      @Override
      public List<DeferredDrop> deferredDrops() {
        return storage.diagnostics().deferredDrops();
      }

      @Override
      public List<Orphan> orphans(Deadline deadline) {
        return read("orphans", deadline, () -> storage.diagnostics().orphans(deadline));
      }

      @Override
      public List<String> reclaim(List<String> names, Deadline deadline) {
        return change("reclaim", deadline, () -> storage.diagnostics().reclaim(names, deadline));
      }
    };
  }

  @Override
  public void abort() {
    storage.abort();
  }

  @Override
  public String toString() {
    return storage.toString();
  }
}
