package io.stillpoint.engine.backend.guard;

import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.backend.ScanOrder;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.DamagedEntryException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.DeferredDrop;
import io.stillpoint.api.storage.Diagnostics;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Gauge;
import io.stillpoint.api.storage.KeyLock;
import io.stillpoint.api.storage.LoadedItem;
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
import io.stillpoint.engine.backend.probe.ProbeTables;
import io.stillpoint.protocol.error.Throwables;
import io.stillpoint.server.metadata.GenericStore;
import io.stillpoint.support.concurrent.Stages;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a {@link StorageEngine} and enforces the storage contract. Unexpected exceptions and
 * invalid responses are reported and converted to a {@link StorageException}, so a backend bug
 * fails one call instead of returning wrong data to a client. All values pass through {@link
 * Checksums}.
 */
public final class GuardedStorage implements StorageEngine {
  /** Deadline for methods that must not block, so that the monitor notices if they do. */
  private static final Duration NON_BLOCKING_TIMEOUT = Duration.ofSeconds(1);

  private static final CommitOutcome TIMED_OUT =
      new CommitOutcome.Unknown("The backend did not complete the commit by its deadline");

  private final StorageEngine storage;
  private final BackendMonitor monitor;
  private final Executor starter;
  private final ResponseValidator validator;
  private final Checksums checksums;
  private final CommitPurpose purpose;

  /**
   * Wraps a storage engine, whose calls the monitor then counts from zero.
   *
   * @param order the scan order that the instance declares
   * @param starter calls the methods that return a stage
   */
  public GuardedStorage(
      StorageEngine storage, ScanOrder order, BackendMonitor monitor, Executor starter) {
    this.storage = storage;
    this.monitor = monitor;
    this.starter = starter;
    validator = new ResponseValidator(order);
    checksums = monitor.checksums();
    purpose = CommitPurpose.DATA;
    monitor.resetCounters();
  }

  GuardedStorage(GuardedStorage original, CommitPurpose purpose) {
    storage = original.storage;
    monitor = original.monitor;
    starter = original.starter;
    validator = original.validator;
    checksums = original.checksums;
    this.purpose = purpose;
  }

  private <T> T read(String operation, Deadline deadline, Supplier<T> call) {
    return guarded(operation, deadline, call, false);
  }

  private <T> T mutate(String operation, Deadline deadline, Supplier<T> call) {
    return guarded(operation, deadline, call, true);
  }

  private <T> T guarded(String operation, Deadline deadline, Supplier<T> call, boolean mutating) {
    RunningCall running = monitor.begin(operation, deadline);
    try {
      T result = guarded(operation, call, mutating, running);
      running.count(CallOutcome.ofResult(result));
      return result;
    } finally {
      monitor.end(running);
    }
  }

  /** Runs a call and translates unexpected exceptions. */
  private <T> T guarded(String operation, Supplier<T> call, boolean mutating, RunningCall running) {
    try {
      return call.get();
    } catch (StorageException e) {
      running.count(CallOutcome.ofFailure(e));
      throw monitor.attribute(e);
    } catch (OutOfMemoryError e) {
      // Not a violation, because it affects the whole process.
      throw e;
    } catch (RuntimeException | Error e) {
      if (!running.wasCanceled()) {
        monitor.reportViolation(running, "threw " + e + " in " + operation, e);
      }
      throw translate(operation, e, mutating);
    }
  }

  /** Records the outcome of a commit, and returns it. */
  private CommitOutcome record(CommitOutcome outcome) {
    if (outcome instanceof CommitOutcome.Applied && purpose != CommitPurpose.NOTICE) {
      monitor.writeFailures().recordSuccess();
    } else if (outcome instanceof CommitOutcome.Unknown unknown) {
      monitor.writeFailures().recordFailure(unknown.reason());
    } else if (outcome instanceof CommitOutcome.Transient rejected) {
      monitor.writeFailures().recordFailure(rejected.reason());
    }
    return outcome;
  }

  /** Records the failure of a step of a write, unless the request itself was at fault. */
  private void recordFailure(Throwable failure) {
    if (failure instanceof TransientException
        || failure instanceof OutcomeUnknownException
        || (failure instanceof InternalException && !(failure instanceof DamagedEntryException))) {
      monitor.writeFailures().recordFailure(Throwables.message(failure));
    }
  }

  private <T> T recordingFailure(Supplier<T> step) {
    try {
      return step.get();
    } catch (StorageException e) {
      recordFailure(e);
      throw e;
    }
  }

  private StorageException translate(
      String operation, @Nullable Throwable cause, boolean mutating) {
    String message = "the backend failed in " + operation;
    return monitor.attribute(
        mutating
            ? new OutcomeUnknownException(message, cause)
            : new InternalException(message, cause));
  }

  /**
   * Starts an asynchronous call. The returned stage completes soon after the deadline even if the
   * backend's stage does not.
   *
   * @param unknown the result of a write that times out; null for a read, which fails instead
   */
  private <T> CompletionStage<T> start(
      String operation, Deadline deadline, Supplier<CompletionStage<T>> call, @Nullable T unknown) {
    boolean mutating = unknown != null;
    CompletableFuture<T> response = new CompletableFuture<>();
    RunningCall running = monitor.begin(operation, deadline, () -> timeOut(response, unknown));
    CompletionStage<T> stage =
        Stages.offload(starter, () -> invoke(running, call, mutating))
            .thenCompose(started -> started);
    stage.whenComplete((result, failure) -> {
      monitor.end(running);
      Throwable cause = Stages.unwrap(failure);
      if (cause == null && result != null) {
        running.count(CallOutcome.ofResult(result));
        response.complete(result);
      } else if (cause instanceof StorageException allowed) {
        running.count(CallOutcome.ofFailure(cause));
        response.completeExceptionally(monitor.attribute(allowed));
      } else if (cause instanceof OutOfMemoryError) {
        running.count(CallOutcome.ofFailure(cause));
        response.completeExceptionally(cause);
      } else {
        monitor.reportViolation(running, "completed a " + operation + " with " + cause, cause);
        response.completeExceptionally(translate(operation, cause, mutating));
      }
    });
    return response;
  }

  private <T> CompletionStage<T> invoke(
      RunningCall running, Supplier<CompletionStage<T>> call, boolean mutating) {
    running.attachThread();
    try {
      return guarded(
          running.operation(),
          () -> Objects.requireNonNull(call.get(), "the returned stage"),
          mutating,
          running);
    } finally {
      running.detachThread();
    }
  }

  private <T> void timeOut(CompletableFuture<T> response, @Nullable T unknown) {
    if (unknown != null) {
      response.complete(unknown);
    } else {
      response.completeExceptionally(
          monitor.attribute(
              new TransientException(
                  "The backend did not complete a read by its deadline. Send the request again.")));
    }
  }

  /** Returns the response if {@code violation} is null; otherwise reports it and throws. */
  private <T> T requireValid(String operation, T response, @Nullable String violation) {
    if (violation == null) {
      return response;
    }
    throw monitor.reportWrongAnswer(operation, violation);
  }

  /** Like {@link #requireValid}, for a call that may have taken effect whatever it has answered. */
  private <T> T requireValidWrite(String operation, T response, @Nullable String violation) {
    if (violation == null) {
      return response;
    }
    throw translate(operation, monitor.reportWrongAnswer(operation, violation), true);
  }

  @Override
  public String join(String deployment, Deadline deadline) {
    return mutate("join", deadline, () -> storage.join(deployment, deadline));
  }

  @Override
  public StoredTable create(NewTable table, Deadline deadline) {
    StoredTable created = mutate("create", deadline, () -> storage.create(table, deadline));
    return requireValidWrite("create", created, validator.violation(table, created));
  }

  @Override
  public Optional<StoredTable> describe(TableId table, Deadline deadline) {
    Optional<StoredTable> found =
        read("describe", deadline, () -> storage.describe(table, deadline));
    return requireValid("describe", found, validator.violation(table, found));
  }

  /**
   * Hides the tables of the generic metadata store and of the compatibility check, whose documents
   * are not table definitions.
   */
  @Override
  public List<StoredTable> tables(Deadline deadline) {
    return read(
        "tables",
        deadline,
        () ->
            storage.tables(deadline).stream()
                .filter(table -> !GenericStore.owns(table.id()) && !ProbeTables.includes(table))
                .toList());
  }

  @Override
  public StoredTable alter(
      TableId table,
      long expectedRevision,
      Bytes document,
      Set<Integer> spaces,
      Deadline deadline) {
    StoredTable altered =
        mutate(
            "alter",
            deadline,
            () -> storage.alter(table, expectedRevision, document, spaces, deadline));
    return requireValidWrite(
        "alter", altered, validator.violation(new TableRevision(table, expectedRevision), altered));
  }

  @Override
  public Optional<StoredTable> delete(TableRevision table, Deadline deadline) {
    Optional<StoredTable> left = mutate("delete", deadline, () -> storage.delete(table, deadline));
    return requireValidWrite("delete", left, validator.violation(table.table(), left));
  }

  @Override
  public Optional<StoredTable> delete(TableId table, Deadline deadline) {
    Optional<StoredTable> left = mutate("delete", deadline, () -> storage.delete(table, deadline));
    return requireValidWrite("delete", left, validator.violation(table, left));
  }

  @Override
  public CompletionStage<List<Entry>> read(
      List<TableRevision> tables, List<ReadKey> keys, boolean consistent, Deadline deadline) {
    return start("read", deadline, () -> storage.read(tables, keys, consistent, deadline), null)
        .thenApply(entries -> verified("read", keys, entries));
  }

  @Override
  public CompletionStage<List<Entry>> readEach(
      List<TableRevision> tables, List<ReadKey> keys, boolean consistent, Deadline deadline) {
    return start("read", deadline, () -> storage.readEach(tables, keys, consistent, deadline), null)
        .thenApply(entries -> verified("read", keys, entries));
  }

  private List<Entry> verified(String operation, List<ReadKey> keys, List<Entry> entries) {
    return checksums.verify(
        keys, requireValid(operation, entries, validator.violation(keys, entries)));
  }

  @Override
  public CompletionStage<Page> range(RangeRequest request, Deadline deadline) {
    return start("range", deadline, () -> storage.range(request, deadline), null)
        // Checksums come first, because a damaged key would look like a page out of order.
        .thenApply(page -> checksums.verify(request, page))
        .thenApply(page -> requireValid("range", page, validator.violation(request, page)));
  }

  @Override
  public CompletionStage<CommitOutcome> commit(Batch batch, Deadline deadline) {
    String operation = purpose == CommitPurpose.DATA ? "commit" : "metadata commit";
    Batch stored = checksums.add(batch);
    CompletionStage<CommitOutcome> commit =
        start(operation, deadline, () -> storage.commit(stored, deadline), TIMED_OUT)
            .thenApply(outcome ->
                requireValidWrite(operation, outcome, validator.violation(batch, outcome)));
    if (purpose != CommitPurpose.METADATA) {
      commit =
          commit.whenComplete((outcome, failure) -> recordFailure(failure)).thenApply(this::record);
    }
    return commit.thenApply(outcome -> checksums.verify(batch, outcome));
  }

  @Override
  public Optional<KeyLock> lock(List<TableRevision> tables, List<ReadKey> keys, Deadline deadline) {
    Optional<KeyLock> held =
        recordingFailure(() ->
            read(
                "lock",
                deadline,
                () -> Objects.requireNonNull(storage.lock(tables, keys, deadline))));
    return held.map(locked -> new GuardedKeys(locked, keys, deadline));
  }

  /** Applies the same checks to calls on locked keys. */
  private final class GuardedKeys implements KeyLock {
    private final KeyLock held;
    private final List<Entry> entries;
    private final Deadline deadline;

    GuardedKeys(KeyLock held, List<ReadKey> keys, Deadline deadline) {
      this.held = held;
      this.deadline = deadline;
      boolean valid = false;
      try {
        List<Entry> found = read("lock", deadline, held::entries);
        entries = verified("lock", keys, found);
        valid = true;
      } finally {
        if (!valid) {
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
      Batch stored = checksums.add(batch);
      return checksums.verify(
          batch,
          record(
              recordingFailure(() -> {
                CommitOutcome outcome =
                    mutate("commit", deadline, () -> Objects.requireNonNull(held.commit(stored)));
                return requireValidWrite("commit", outcome, validator.violation(batch, outcome));
              })));
    }

    @Override
    public void close() {
      Void _ =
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
    List<Entry> stored =
        entries.stream().map(entry -> checksums.add(table.table(), space, entry)).toList();
    mutate(
        "load",
        deadline,
        () -> {
          storage.load(table, space, stored, deadline);
          return null;
        });
  }

  @Override
  public void loadItems(TableRevision table, List<LoadedItem> items, Deadline deadline) {
    List<LoadedItem> stored =
        items.stream().map(item -> checksums.add(table.table(), item)).toList();
    mutate(
        "load",
        deadline,
        () -> {
          storage.loadItems(table, stored, deadline);
          return null;
        });
  }

  @Override
  public boolean flush(Deadline deadline) {
    return mutate("flush", deadline, () -> storage.flush(deadline));
  }

  @Override
  public SpaceSize measure(TableRevision table, int space, Deadline deadline) {
    return read("measure", deadline, () -> storage.measure(table, space, deadline));
  }

  @Override
  public Limits limits() {
    return read("limits", Deadline.after(NON_BLOCKING_TIMEOUT), storage::limits);
  }

  @Override
  public Diagnostics diagnostics() {
    return new Diagnostics() {
      @Override
      public List<Gauge> gauges() {
        return storage.diagnostics().gauges();
      }

      @Override
      public Optional<String> primary() {
        return storage.diagnostics().primary();
      }

      @Override
      public List<String> warnings() {
        return storage.diagnostics().warnings();
      }

      @Override
      public void retryDrops() {
        storage.diagnostics().retryDrops();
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
        return mutate("reclaim", deadline, () -> storage.diagnostics().reclaim(names, deadline));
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
