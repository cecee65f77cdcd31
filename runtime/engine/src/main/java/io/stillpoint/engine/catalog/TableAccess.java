package io.stillpoint.engine.catalog;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.error.ErrorType;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.model.TableRef;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Resolves table names and leases the tables' storage for the duration of a callback. Thread-safe.
 *
 * <p>Cached definitions may be out of date. If the backend reports a stale revision, or validation
 * fails against an outdated definition, this class reloads the table and runs the callback again.
 * In both cases the failed attempt has changed nothing.
 */
public final class TableAccess {
  /** Delay between reloads of a definition that is being changed. */
  private static final Duration RELOAD_DELAY = Duration.ofMillis(5);

  private final BackendDirectory backends;
  private final TableDirectory tables;

  public TableAccess(BackendDirectory backends, TableDirectory tables) {
    this.backends = backends;
    this.tables = tables;
  }

  /**
   * An operation on one table.
   *
   * @param <T> the result type
   */
  @FunctionalInterface
  public interface Callback<T> {
    /** Runs the operation. May be called again with a newer definition. */
    T apply(TableHandle table, StorageEngine storage);
  }

  /**
   * An operation on several tables of one instance.
   *
   * @param <T> the result type
   */
  @FunctionalInterface
  public interface MultiTableCallback<T> {
    /**
     * Runs the operation on tables keyed by {@link TableRef#name}. May be called again with newer
     * definitions.
     */
    T apply(Map<String, TableHandle> tables, StorageEngine storage);
  }

  /**
   * Runs a callback on a table.
   *
   * @throws ServiceException RESOURCE_NOT_FOUND if the table does not exist; SERVICE_UNAVAILABLE if
   *     its instance is unavailable
   */
  public <T> T withTable(String account, TableRef ref, Deadline deadline, Callback<T> call) {
    TableHandle table = open(account, ref, deadline);
    while (true) {
      try (Lease<StorageEngine> lease = awaitLeaseOrNull(table, deadline)) {
        if (lease != null) {
          return call.apply(table, lease.service());
        }
      } catch (StaleRevisionException e) {
        table = reloadAfterStaleRevision(table, deadline);
        continue;
      } catch (ServiceException e) {
        table = reloadOrRethrow(table, e, deadline);
        continue;
      }
      table = relocate(table, deadline);
    }
  }

  /**
   * Runs a validator against a table's definition without leasing its storage.
   *
   * @throws ServiceException if the table cannot be resolved, or the validator rejects the latest
   *     definition
   */
  public void validate(
      String account, TableRef ref, Deadline deadline, Consumer<TableHandle> validator) {
    plan(
        account,
        ref,
        deadline,
        table -> {
          validator.accept(table);
          return null;
        });
  }

  /**
   * Computes a result from a table's definition, with the retries and errors of {@link #validate}.
   */
  public <T> T plan(
      String account, TableRef ref, Deadline deadline, Function<TableHandle, T> planner) {
    TableHandle table = open(account, ref, deadline);
    while (true) {
      try {
        return planner.apply(table);
      } catch (ServiceException e) {
        table = reloadOrRethrow(table, e, deadline);
      }
    }
  }

  /**
   * Reloads a table after an error, because another server may have changed its definition.
   *
   * @throws ServiceException the given error, unless a newer definition could avoid it
   */
  private TableHandle reloadOrRethrow(
      TableHandle table, ServiceException error, Deadline deadline) {
    if (error.dependsOnDefinition()) {
      TableHandle current = tables.reopen(table, deadline);
      if (!current.equals(table)) {
        return current;
      }
    }
    throw error;
  }

  /** Leases a table's storage without waiting. Returns null if the instance is unavailable. */
  private Lease<StorageEngine> leaseOrNull(TableHandle table) {
    try {
      return backends.lease(table.instance());
    } catch (ServiceException e) {
      return null;
    }
  }

  /**
   * Leases a table's storage, waiting out a bundle update. Returns null if the instance is
   * unavailable.
   */
  private Lease<StorageEngine> awaitLeaseOrNull(TableHandle table, Deadline deadline) {
    try {
      return backends.lease(table.instance(), deadline);
    } catch (ServiceException e) {
      return null;
    }
  }

  /**
   * Finds a table whose instance was unavailable. If the table has not moved, leases the instance
   * again to throw the error that names it.
   */
  private TableHandle relocate(TableHandle table, Deadline deadline) {
    return tables
        .findRelocated(table, deadline)
        .orElseGet(
            () -> {
              backends.lease(table.instance()).close();
              return table;
            });
  }

  /**
   * Starts a non-blocking callback on a cached table, and holds the lease until the callback's
   * stage completes. Does not retry after a stale revision.
   *
   * @param call returns null if it would block
   * @return the callback's stage, or null if nothing was started and the caller must use {@link
   *     #withTable}
   */
  public <T> CompletionStage<T> tryWithTableAsync(
      String account, TableRef ref, Callback<CompletionStage<T>> call) {
    TableHandle table = cached(account, ref);
    if (table == null || backends.suspensions().find(table.instance()) != null) {
      return null;
    }
    Lease<StorageEngine> lease = leaseOrNull(table);
    if (lease == null) {
      return null;
    }
    CompletionStage<T> stage = null;
    try {
      stage = call.apply(table, lease.service());
      return stage == null ? null : stage.whenComplete((result, failure) -> lease.close());
    } catch (ServiceException e) {
      if (e.dependsOnDefinition()) {
        // The cached definition may be outdated, and reloading it would block.
        return null;
      }
      throw e;
    } finally {
      if (stage == null) {
        lease.close();
      }
    }
  }

  /**
   * Runs a callback on tables that must share an instance.
   *
   * @throws ServiceException as for {@link #withTable}; VALIDATION if the tables are on different
   *     instances, or SERVICE_UNAVAILABLE if they are apart while all are being swapped
   */
  public <T> T withTables(
      String account, List<TableRef> refs, Deadline deadline, MultiTableCallback<T> call) {
    Map<String, TableHandle> opened = new LinkedHashMap<>();
    for (TableRef ref : refs) {
      if (!opened.containsKey(ref.name())) {
        opened.put(ref.name(), open(account, ref, deadline));
      }
    }
    boolean reloaded = false;
    while (true) {
      if (!reloaded && instances(opened).size() > 1) {
        // A cached route may predate a swap.
        opened.replaceAll((name, table) -> tables.reopen(table, deadline));
        reloaded = true;
      }
      TableHandle any = requireOneInstance(opened);
      try (Lease<StorageEngine> lease = awaitLeaseOrNull(any, deadline)) {
        if (lease != null) {
          return call.apply(opened, lease.service());
        }
      } catch (StaleRevisionException e) {
        opened.replaceAll((name, table) -> reloadAfterStaleRevision(table, deadline));
        reloaded = false;
        continue;
      } catch (ServiceException e) {
        Map<String, TableHandle> previous = Map.copyOf(opened);
        if (e.dependsOnDefinition()) {
          opened.replaceAll((name, table) -> tables.reopen(table, deadline));
        }
        if (opened.equals(previous)) {
          throw e;
        }
        reloaded = false;
        continue;
      }
      opened.replaceAll((name, table) -> relocate(table, deadline));
    }
  }

  private TableHandle open(String account, TableRef ref, Deadline deadline) {
    if (!belongsTo(account, ref)) {
      throw TableDirectory.notFound();
    }
    return tables.open(account, ref.name(), deadline);
  }

  private static boolean belongsTo(String account, TableRef ref) {
    return ref.account() == null || ref.account().equals(account);
  }

  /**
   * Returns a table's instance from the cache, or null if the table is not cached. Does not block.
   */
  public String cachedInstance(String account, TableRef ref) {
    TableHandle table = tables.cached(account, ref.name());
    return table == null ? null : table.instance();
  }

  /** Returns a table's handle from the cache, or null if it is not cached. Does not block. */
  public TableHandle cached(String account, TableRef ref) {
    return belongsTo(account, ref) ? tables.cached(account, ref.name()) : null;
  }

  private TableHandle reloadAfterStaleRevision(TableHandle table, Deadline deadline) {
    if (table.definition().isPaused()) {
      return tables.awaitWritable(table, deadline);
    }
    TableHandle current = tables.reopen(table, deadline);
    if (current.equals(table)) {
      // The revision has advanced, but the new definition is not readable yet.
      if (deadline.hasPassed()) {
        throw new TransientException(
            "The definition of table '"
                + table.definition().name()
                + "' was still being changed at the deadline. The request was not applied; send "
                + "it again.");
      }
      LockSupport.parkNanos(RELOAD_DELAY.toNanos());
    }
    return current;
  }

  private static Set<String> instances(Map<String, TableHandle> opened) {
    return opened.values().stream().map(TableHandle::instance).collect(Collectors.toSet());
  }

  /** Checks that all tables are on one instance and returns any of them. */
  private static TableHandle requireOneInstance(Map<String, TableHandle> opened) {
    if (instances(opened).size() == 1) {
      return opened.values().iterator().next();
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
