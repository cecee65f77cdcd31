package io.stillpoint.engine.catalog;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.protocol.error.ClientMessages;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Resolves table names and leases the tables' storage for the duration of a callback. Thread-safe.
 *
 * <p>Cached definitions may be out of date. If the backend reports a stale revision, or validation
 * fails against an outdated definition, this class reloads the table and runs the callback again.
 * In both cases the failed attempt has changed nothing. The context {@linkplain
 * CallContext#authorize authorizes} each attempt.
 */
public final class TableAccess {
  /** Delay between reloads of a definition that is being changed. */
  private static final Duration RELOAD_DELAY = Duration.ofMillis(5);

  private final BackendDirectory backends;
  private final TableDirectory tables;
  private final WriteNotices notices;
  private final Executor workers;

  /**
   * Creates an accessor whose asynchronous methods never block.
   *
   * @param workers runs lookups that miss the cache, and waits for swaps and bundle updates; owned
   *     by the caller
   */
  public TableAccess(
      BackendDirectory backends, TableDirectory tables, WriteNotices notices, Executor workers) {
    this.backends = backends;
    this.tables = tables;
    this.notices = notices;
    this.workers = workers;
  }

  /** Creates an accessor for a background job that uses only {@link #withTableBlocking}. */
  public TableAccess(BackendDirectory backends, TableDirectory tables, WriteNotices notices) {
    this(backends, tables, notices, Runnable::run);
  }

  /**
   * Returns the executor for the rare steps of a request that block. It rejects a task with a 503
   * error.
   */
  public Executor workers() {
    return workers;
  }

  /** Signals that an attempt could not lease its instance. Never leaves this class. */
  private static final class NotLeasedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NotLeasedException() {
      super(null, null, false, false);
    }
  }

  /**
   * An operation on one table.
   *
   * @param <T> the result type
   */
  @FunctionalInterface
  public interface Callback<T> {
    /** Starts the operation without blocking. May be called again with a newer definition. */
    CompletionStage<T> apply(TableHandle table, StorageEngine storage);
  }

  /**
   * An operation on several tables of one instance.
   *
   * @param <T> the result type
   */
  @FunctionalInterface
  public interface MultiTableCallback<T> {
    /**
     * Starts the operation on tables keyed by {@link TableRef#name}. May be called again with newer
     * definitions.
     */
    CompletionStage<T> apply(Map<String, TableHandle> tables, StorageEngine storage);
  }

  /**
   * Runs a callback on a table, and holds the lease until the callback's stage completes.
   *
   * @return the callback's result. Fails with RESOURCE_NOT_FOUND if the table does not exist, and
   *     with SERVICE_UNAVAILABLE if its instance is unavailable
   */
  public <T> CompletionStage<T> withTable(TableRef ref, CallContext context, Callback<T> call) {
    return withHandle(ref, context, table -> leased(table, storage -> call.apply(table, storage)));
  }

  /** Like {@link #withTable}, for a callback that writes items. See {@link WriteNotices}. */
  public <T> CompletionStage<T> writeTable(TableRef ref, CallContext context, Callback<T> call) {
    return withTable(
        ref,
        context,
        (table, storage) ->
            notices.around(
                List.of(table),
                storage,
                workers,
                context.deadline(),
                () -> call.apply(table, storage)));
  }

  /** Like {@link #withTables}, for a callback that writes items. See {@link WriteNotices}. */
  public <T> CompletionStage<T> writeTables(
      List<TableRef> refs, CallContext context, MultiTableCallback<T> call) {
    return withTables(
        refs,
        context,
        (opened, storage) ->
            notices.around(
                opened.values(),
                storage,
                workers,
                context.deadline(),
                () -> call.apply(opened, storage)));
  }

  /**
   * Like {@link #withTable}, but runs a blocking callback and all lookups on the calling thread.
   */
  public <T> T withTableBlocking(
      TableRef ref, CallContext context, BiFunction<TableHandle, StorageEngine, T> call) {
    return Stages.await(
        new TableAccess(backends, tables, notices)
            .withTable(
                ref, context, (table, storage) -> Stages.completed(call.apply(table, storage))));
  }

  /**
   * Runs a validator against a table's definition without leasing its storage.
   *
   * @return fails if the table cannot be resolved, or the validator rejects the latest definition
   */
  public CompletionStage<Void> validate(
      TableRef ref, CallContext context, Consumer<TableHandle> validator) {
    return plan(
        ref,
        context,
        table -> {
          validator.accept(table);
          return null;
        });
  }

  /**
   * Computes a result from a table's definition, with the retries and errors of {@link #validate}.
   */
  public <T> CompletionStage<T> plan(
      TableRef ref, CallContext context, Function<TableHandle, T> planner) {
    return withHandle(ref, context, table -> Stages.completed(planner.apply(table)));
  }

  private <T> CompletionStage<T> withHandle(
      TableRef ref, CallContext context, Function<TableHandle, CompletionStage<T>> attempt) {
    return new TableReloadLoop<>(
            workers,
            context.timer(),
            (TableHandle table) -> {
              context.authorize(table.definition());
              return attempt.apply(table);
            },
            TableAccess::needsReload,
            (table, failure) ->
                requireChanged(table, reload(table, failure, context.deadline()), failure))
        .run(cached(ref, context), () -> open(ref, context));
  }

  private static boolean needsReload(RuntimeException failure) {
    return failure instanceof StaleRevisionException
        || failure instanceof NotLeasedException
        || (failure instanceof ServiceException error && error.dependsOnDefinition());
  }

  /** Returns the handle for the next attempt. Blocks. */
  private TableHandle reload(TableHandle table, RuntimeException failure, Deadline deadline) {
    if (failure instanceof NotLeasedException) {
      return relocate(table, deadline);
    }
    return failure instanceof StaleRevisionException
        ? reloadAfterStaleRevision(table, deadline)
        : tables.reopen(table, deadline);
  }

  /** Rethrows a validation error unless a newer definition could avoid it. */
  private static <H> H requireChanged(H previous, H current, RuntimeException failure) {
    if (failure instanceof ServiceException && current.equals(previous)) {
      throw failure;
    }
    return current;
  }

  /** Leases a table's storage, without waiting, until the call's stage completes. */
  private <T> CompletionStage<T> leased(
      TableHandle table, Function<StorageEngine, CompletionStage<T>> call) {
    Lease<StorageEngine> lease;
    try {
      lease = backends.lease(table.instance());
    } catch (ServiceException e) {
      return CompletableFuture.failedFuture(new NotLeasedException());
    }
    return Stages.call(() -> call.apply(lease.service()))
        .whenComplete((result, failure) -> lease.close());
  }

  /** Waits out a bundle update, or else finds the instance to which the table has moved. */
  private TableHandle relocate(TableHandle table, Deadline deadline) {
    try {
      backends.lease(table.instance(), deadline).close();
      return table;
    } catch (ServiceException unavailable) {
      return tables
          .findRelocated(table, deadline)
          .orElseGet(() -> {
            // Throws the error that names the instance, unless the instance has returned.
            backends.lease(table.instance()).close();
            return table;
          });
    }
  }

  /**
   * Runs a callback on tables that must share an instance.
   *
   * @return as for {@link #withTable}. Fails with VALIDATION if the tables are on different
   *     instances, or SERVICE_UNAVAILABLE if they are apart while all are being swapped
   */
  public <T> CompletionStage<T> withTables(
      List<TableRef> refs, CallContext context, MultiTableCallback<T> call) {
    Map<String, TableHandle> cached = byName(refs, ref -> cached(ref, context));
    boolean usable = !cached.containsValue(null) && isColocated(cached);
    return new TableReloadLoop<Map<String, TableHandle>, T>(
            workers,
            context.timer(),
            opened -> {
              opened.values().forEach(each -> context.authorize(each.definition()));
              return leased(
                  opened.values().iterator().next(), storage -> call.apply(opened, storage));
            },
            TableAccess::needsReload,
            (opened, failure) -> {
              Map<String, TableHandle> current =
                  byName(
                      refs,
                      ref ->
                          reload(
                              requireNonNull(opened.get(ref.name())), failure, context.deadline()));
              return requireOneInstance(
                  requireChanged(opened, current, failure), context.deadline());
            })
        .run(
            usable ? cached : null,
            () -> requireOneInstance(byName(refs, ref -> open(ref, context)), context.deadline()));
  }

  private static Map<String, TableHandle> byName(
      List<TableRef> refs, Function<TableRef, TableHandle> lookup) {
    Map<String, TableHandle> handles = new LinkedHashMap<>();
    for (TableRef ref : refs) {
      if (!handles.containsKey(ref.name())) {
        handles.put(ref.name(), lookup.apply(ref));
      }
    }
    return handles;
  }

  private TableHandle open(TableRef ref, CallContext context) {

    return tables.open(context.account(), ref.name(), context.deadline());
  }

  /** Returns the instance that a table is probably on, or null if unknown. Does not block. */
  public @Nullable String expectedInstance(String account, TableRef ref) {
    return tables.expectedInstance(account, ref.name());
  }

  /** Returns a table's handle from the cache, or null if it is not cached. Does not block. */
  private @Nullable TableHandle cached(TableRef ref, CallContext context) {
    return tables.cached(context.account(), ref.name());
  }

  private TableHandle reloadAfterStaleRevision(TableHandle table, Deadline deadline) {
    if (table.definition().isPaused()) {
      return tables.awaitWritable(table, deadline);
    }
    TableHandle current = tables.reopen(table, deadline);
    if (current.equals(table)) {
      // The revision has advanced, but the new definition is not readable yet.
      if (deadline.hasPassed()) {
        throw ClientMessages.retryable(
            "The definition of table '"
                + table.definition().name()
                + "' was still being changed at the deadline. The request was not applied; send "
                + "it again.");
      }
      Wait.pause(RELOAD_DELAY);
    }
    return current;
  }

  private static boolean isColocated(Map<String, TableHandle> opened) {
    String first = opened.values().iterator().next().instance();
    return opened.size() == 1
        || opened.values().stream().allMatch(table -> table.instance().equals(first));
  }

  /** Checks that all tables are on one instance and returns them. May block. */
  private Map<String, TableHandle> requireOneInstance(
      Map<String, TableHandle> opened, Deadline deadline) {
    if (!isColocated(opened)) {
      // A cached route may predate a swap.
      opened.replaceAll((name, table) -> tables.reopen(table, deadline));
    }
    if (isColocated(opened)) {
      return opened;
    }
    String locations =
        opened.entrySet().stream()
            .map(entry -> "'" + entry.getKey() + "' is on '" + entry.getValue().instance() + "'")
            .collect(Collectors.joining(", "));
    if (opened.values().stream().allMatch(table -> table.definition().swap() != null)) {
      throw new ServiceException(
          ErrorType.SERVICE_UNAVAILABLE,
          "The transaction's tables are temporarily on different instances during a swap: "
              + locations
              + ". Nothing was written; send the request again.");
    }
    throw ServiceException.validation(
        "A transaction's tables must be on one backend instance, but "
            + locations
            + ". Nothing was written.");
  }
}
