package io.stillpoint.engine.catalog;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.error.ErrorType;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.format.table.TableDefinition;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Resolves table names to handles and caches the result.
 *
 * <p>Most requests therefore need no lookup, and cached tables stay available during an outage of
 * the metadata store. Handles never expire: the backend rejects a stale revision, and the caller
 * then uses {@link #reopen}. Lookups propagate {@code StorageException}. Thread-safe.
 */
@Component(service = TableDirectory.class)
public final class TableDirectory {
  private static final String NOT_FOUND = "Requested resource not found";

  private final NameRegistry registry;
  private final TableLocator locator;
  private final WriteBarrier writeBarrier;
  private final Map<Name, TableHandle> handles = new ConcurrentHashMap<>();

  private record Name(String account, String table) {}

  @Activate
  public TableDirectory(@Reference BackendDirectory backends, @Reference NameRegistry registry) {
    this.registry = registry;
    this.locator = new TableLocator(backends);
    this.writeBarrier = new WriteBarrier(backends, this);
  }

  /** Returns the cached handle, or null if the caller must use {@link #open}. Never blocks. */
  public TableHandle cached(String account, String name) {
    return handles.get(new Name(account, name));
  }

  /**
   * Returns a handle for the table. Blocks unless the handle is cached.
   *
   * @throws ServiceException RESOURCE_NOT_FOUND if the table does not exist or does not serve
   *     requests; SERVICE_UNAVAILABLE if the metadata store or the table's instance is unavailable
   */
  public TableHandle open(String account, String name, Deadline deadline) {
    TableHandle cached = cached(account, name);
    return cached != null ? cached : lookUp(account, name, deadline);
  }

  /**
   * Refreshes a handle whose revision the backend has rejected. Blocks.
   *
   * @throws ServiceException as for {@link #open}
   */
  public TableHandle reopen(TableHandle stale, Deadline deadline) {
    TableDefinition definition = stale.definition();
    Name name = new Name(definition.account(), definition.name());
    TableHandle current = handles.get(name);
    if (current != null && !current.equals(stale)) {
      // Another thread has already refreshed the handle.
      return current;
    }
    // Definitions are stored on the instances, so this works without the metadata store.
    Optional<LocatedTable> located = locator.find(stale.instance(), definition.id(), deadline);
    if (located.isPresent() && located.get().serves()) {
      // Accept even a lower revision: the database may have been restored from a backup.
      TableHandle fresh = toHandle(located.get());
      return handles.replace(name, stale, fresh) ? fresh : cache(located.get());
    }
    handles.remove(name, stale);
    return lookUp(definition.account(), definition.name(), deadline);
  }

  /**
   * Checks whether a table on an unreachable instance has moved to another instance. Blocks.
   *
   * @return the new handle, or empty if the table has not moved or the lookup fails
   */
  public Optional<TableHandle> findRelocated(TableHandle table, Deadline deadline) {
    TableDefinition definition = table.definition();
    try {
      return registry
          .find(definition.account(), definition.name(), deadline)
          .filter(row -> !row.instance().equals(table.instance()))
          .map(
              row -> {
                handles.remove(new Name(definition.account(), definition.name()), table);
                return open(definition.account(), definition.name(), deadline);
              });
    } catch (StorageException | ServiceException e) {
      return Optional.empty();
    }
  }

  /**
   * Waits for a swap's write pause to end, and ends the pause if it lasts too long.
   *
   * @return the refreshed handle
   * @throws ServiceException as for {@link #open}
   * @throws io.stillpoint.api.error.TransientException if writes are still paused at the deadline
   */
  public TableHandle awaitWritable(TableHandle paused, Deadline deadline) {
    return writeBarrier.await(paused, deadline);
  }

  /** Caches a changed table definition, or invalidates the handle if this copy does not serve. */
  public void update(StoredTable table, String instance) {
    LocatedTable located = LocatedTable.of(instance, table);
    if (located.serves()) {
      cache(located);
    } else {
      invalidate(table.account(), table.name());
    }
  }

  /** Discards the cached handle, so that the next {@link #open} performs a lookup. */
  public void invalidate(String account, String name) {
    handles.remove(new Name(account, name));
  }

  /** Reads a table in any status, bypassing the cache. See {@link TableLocator#find}. */
  public Optional<LocatedTable> find(String instance, TableId table, Deadline deadline) {
    return locator.find(instance, table, deadline);
  }

  private TableHandle lookUp(String account, String name, Deadline deadline) {
    TableRegistration row =
        registry.find(account, name, deadline).orElseThrow(TableDirectory::notFound);
    return cache(
        locator
            .find(row.instance(), row.table(), deadline)
            .filter(LocatedTable::serves)
            .orElseThrow(TableDirectory::notFound));
  }

  private static TableHandle toHandle(LocatedTable located) {
    return new TableHandle(located.definition(), located.stored().revision(), located.instance());
  }

  private TableHandle cache(LocatedTable located) {
    TableHandle found = toHandle(located);
    // A slow lookup must not overwrite a newer handle. Revisions from different instances are not
    // comparable; if the wrong handle wins, the backend rejects it on first use.
    return handles.merge(
        new Name(found.definition().account(), found.definition().name()),
        found,
        (old, fresh) ->
            old.id().equals(fresh.id())
                    && old.instance().equals(fresh.instance())
                    && old.revision() > fresh.revision()
                ? old
                : fresh);
  }

  /** Returns DynamoDB's error for an item operation on a missing table. */
  public static ServiceException notFound() {
    return new ServiceException(ErrorType.RESOURCE_NOT_FOUND, NOT_FOUND);
  }

  /** Returns DynamoDB's error for a table operation, such as DescribeTable, on a missing table. */
  public static ServiceException notFound(String table) {
    return new ServiceException(
        ErrorType.RESOURCE_NOT_FOUND, NOT_FOUND + ": Table: " + table + " not found");
  }
}
