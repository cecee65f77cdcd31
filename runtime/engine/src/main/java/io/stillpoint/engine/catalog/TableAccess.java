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
import java.util.stream.Collectors;

/**
 * Gives calls the tables they name and the storage those are on, for as long as the call lasts, and
 * runs a call again under the new definition when the backend says that the old one is outdated, or
 * when the old one is what it is refused by: such a call has changed nothing. Thread safe.
 */
public final class TableAccess {
  /** Between two looks at a definition that is just being changed. */
  private static final Duration PAUSE = Duration.ofMillis(5);

  private final BackendDirectory backends;
  private final TableDirectory tables;

  public TableAccess(BackendDirectory backends, TableDirectory tables) {
    this.backends = backends;
    this.tables = tables;
  }

  /**
   * What is done with a table.
   *
   * @param <T> its result
   */
  @FunctionalInterface
  public interface OnTable<T> {
    /** May be called several times; whatever it throws but a stale revision ends the call. */
    T apply(TableHandle table, StorageEngine storage);
  }

  /**
   * What is done with several tables of one instance.
   *
   * @param <T> its result
   */
  @FunctionalInterface
  public interface OnTables<T> {
    /** As {@link OnTable#apply}; the tables are by {@link TableRef#name}. */
    T apply(Map<String, TableHandle> tables, StorageEngine storage);
  }

  /**
   * Runs a call on a table.
   *
   * @throws ServiceException RESOURCE_NOT_FOUND if there is no such table (any more);
   *     SERVICE_UNAVAILABLE if its instance is away
   */
  public <T> T on(String account, TableRef ref, Deadline deadline, OnTable<T> call) {
    TableHandle table = open(account, ref, deadline);
    while (true) {
      try (Lease<StorageEngine> lease = lease(table, deadline)) {
        if (lease != null) {
          return call.apply(table, lease.service());
        }
      } catch (StaleRevisionException e) {
        table = reopen(table, deadline);
        continue;
      } catch (ServiceException e) {
        table = changed(table, e, deadline);
        continue;
      }
      table = moved(table, deadline);
    }
  }

  /**
   * Has a request checked against a table's definition, before any of it is carried out.
   *
   * @throws ServiceException as {@link #on}; the check's refusal, if the latest definition has it
   */
  public void check(String account, TableRef ref, Deadline deadline, Consumer<TableHandle> check) {
    TableHandle table = open(account, ref, deadline);
    while (true) {
      try {
        check.accept(table);
        return;
      } catch (ServiceException e) {
        table = changed(table, e, deadline);
      }
    }
  }

  /**
   * The table under another definition than the one that a call was refused by: another server may
   * have changed it.
   *
   * @throws ServiceException the refusal, if it is not by the definition, or by the latest
   */
  private TableHandle changed(TableHandle table, ServiceException refusal, Deadline deadline) {
    if (refusal.isByDefinition()) {
      TableHandle now = tables.reopen(table, deadline);
      if (!now.equals(table)) {
        return now;
      }
    }
    throw refusal;
  }

  /** Null if the instance is away: whoever may block asks where the table is. */
  private Lease<StorageEngine> leaseOrNull(TableHandle table) {
    try {
      return backends.lease(table.instance());
    } catch (ServiceException e) {
      return null;
    }
  }

  /** Null if the instance is away. */
  private Lease<StorageEngine> lease(TableHandle table, Deadline deadline) {
    try {
      return backends.lease(table.instance(), deadline);
    } catch (ServiceException e) {
      return null;
    }
  }

  /**
   * Where a table is whose instance is away; the refusal that names the instance if it is there.
   */
  private TableHandle moved(TableHandle table, Deadline deadline) {
    return tables
        .findRelocated(table, deadline)
        .orElseGet(
            () -> {
              backends.lease(table.instance()).close();
              return table;
            });
  }

  /**
   * Begins a call on a table, if nothing has to be waited for. A stale revision is the caller's to
   * answer, by {@link #on}.
   *
   * @return null if it would have to block; then nothing was begun
   * @throws ServiceException SERVICE_UNAVAILABLE if the table's instance is away
   */
  public <T> CompletionStage<T> begin(
      String account, TableRef ref, OnTable<CompletionStage<T>> call) {
    TableHandle table = isOf(account, ref) ? tables.cached(account, ref.name()) : null;
    if (table == null || backends.suspensions().find(table.instance()) != null) {
      return null;
    }
    Lease<StorageEngine> lease = leaseOrNull(table);
    if (lease == null) {
      return null;
    }
    CompletionStage<T> end = null;
    try {
      end = call.apply(table, lease.service());
      return end == null ? null : end.whenComplete((result, failure) -> lease.close());
    } catch (ServiceException e) {
      if (e.isByDefinition()) {
        // Whether the latest refuses it too has to be asked.
        return null;
      }
      throw e;
    } finally {
      if (end == null) {
        lease.close();
      }
    }
  }

  /**
   * Runs a call on tables that must lie on one instance.
   *
   * @throws ServiceException as {@link #on}; VALIDATION, naming tables and instances, if they do
   *     not; SERVICE_UNAVAILABLE instead while all of them are being swapped
   */
  public <T> T onAll(String account, List<TableRef> refs, Deadline deadline, OnTables<T> call) {
    Map<String, TableHandle> opened = new LinkedHashMap<>();
    for (TableRef ref : refs) {
      if (!opened.containsKey(ref.name())) {
        opened.put(ref.name(), open(account, ref, deadline));
      }
    }
    boolean latest = false;
    while (true) {
      if (!latest && instances(opened).size() > 1) {
        // This server may not have heard yet that one has moved.
        opened.replaceAll((name, table) -> tables.reopen(table, deadline));
        latest = true;
      }
      TableHandle any = onOneInstance(opened);
      try (Lease<StorageEngine> lease = lease(any, deadline)) {
        if (lease != null) {
          return call.apply(opened, lease.service());
        }
      } catch (StaleRevisionException e) {
        opened.replaceAll((name, table) -> reopen(table, deadline));
        latest = false;
        continue;
      } catch (ServiceException e) {
        Map<String, TableHandle> refused = Map.copyOf(opened);
        if (e.isByDefinition()) {
          opened.replaceAll((name, table) -> tables.reopen(table, deadline));
        }
        if (opened.equals(refused)) {
          throw e;
        }
        latest = false;
        continue;
      }
      opened.replaceAll((name, table) -> moved(table, deadline));
    }
  }

  /**
   * The table of a name.
   *
   * @throws ServiceException as {@link #on}
   */
  private TableHandle open(String account, TableRef ref, Deadline deadline) {
    if (!isOf(account, ref)) {
      throw TableDirectory.notFound();
    }
    return tables.open(account, ref.name(), deadline);
  }

  private static boolean isOf(String account, TableRef ref) {
    return ref.account() == null || ref.account().equals(account);
  }

  /**
   * The instance that has a table, if that is known without asking anyone.
   *
   * @return null if it is not
   */
  public String knownInstance(String account, TableRef ref) {
    TableHandle table = tables.cached(account, ref.name());
    return table == null ? null : table.instance();
  }

  private TableHandle reopen(TableHandle table, Deadline deadline) {
    if (table.definition().isPaused()) {
      return tables.awaitWritable(table, deadline);
    }
    TableHandle now = tables.reopen(table, deadline);
    if (now.equals(table)) {
      // The fence was raised but the definition is not readable yet.
      if (deadline.hasPassed()) {
        throw new TransientException(
            "The definition of table '"
                + table.definition().name()
                + "' was being changed for too long. The request was not applied; send it again.");
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
    return now;
  }

  private static Set<String> instances(Map<String, TableHandle> opened) {
    return opened.values().stream().map(TableHandle::instance).collect(Collectors.toSet());
  }

  /** One of the tables, if all are on one instance. */
  private static TableHandle onOneInstance(Map<String, TableHandle> opened) {
    if (instances(opened).size() == 1) {
      return opened.values().iterator().next();
    }
    String places =
        opened.entrySet().stream()
            .map(entry -> "'" + entry.getKey() + "' is on '" + entry.getValue().instance() + "'")
            .collect(Collectors.joining(", "));
    if (opened.values().stream().allMatch(table -> table.definition().swap() != null)) {
      throw new ServiceException(
          ErrorType.SERVICE_UNAVAILABLE,
          "The transaction's tables change their backend instance, one after the other: "
              + places
              + ". Nothing was written; send the request again.");
    }
    throw ServiceException.validation(
        "A transaction's tables must lie on one backend instance, but "
            + places
            + ". Nothing was written.");
  }
}
