package io.stillpoint.engine.recovery;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.SwapRecords;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.catalog.TableIntents;
import io.stillpoint.engine.catalog.TableLocator;
import io.stillpoint.format.table.TableDefinition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds and deletes tables that exist on an instance but are not registered there.
 *
 * <p>Orphans arise when the instance and the metadata store are restored to different times, or
 * when a swap cannot delete the old copy. An orphan blocks its name on that instance until an
 * operator reclaims it. Thread-safe.
 */
public final class OrphanedTables {
  /**
   * An unregistered table, or a leftover copy of a registered one.
   *
   * @param servingInstance the instance that now serves the table, or empty if it is unregistered
   */
  public record OrphanedTable(LocatedTable table, String servingInstance) {
    /** Returns the identifier shown to operators, {@code name/tableId}, which is never reused. */
    public String label() {
      return table.definition().name() + "/" + table.stored().id();
    }

    /** Returns whether deletion protection applies. It does not apply to leftover copies. */
    public boolean isProtected() {
      return servingInstance.isEmpty() && table.definition().deletionProtection();
    }
  }

  private final BackendDirectory backends;
  private final NameRegistry registry;
  private final TableDirectory tables;
  private final TableIntents intents;
  private final TableLocator locator;
  private final SwapRecords swaps;

  public OrphanedTables(BackendDirectory backends, NameRegistry registry, TableDirectory tables) {
    this.backends = backends;
    this.registry = registry;
    this.tables = tables;
    intents = new TableIntents(registry);
    locator = new TableLocator(backends);
    swaps = new SwapRecords(registry);
  }

  /**
   * Lists an instance's orphans. Excludes tables that are being created, deleted or swapped, and
   * tables that this server still serves through a cached handle.
   */
  public List<OrphanedTable> list(String instance, Deadline deadline) {
    // Read tables, then intents, then names. A creation registers its name before its intent
    // completes, and a deletion drops its table before its name, so neither appears orphaned.
    List<StoredTable> stored = tables(instance, deadline);
    Set<TableId> changing = new HashSet<>();
    intents.active(deadline).forEach(intent -> changing.add(intent.table()));
    Map<TableId, String> registeredInstances = new HashMap<>();
    registry.listAll(deadline).forEach(row -> registeredInstances.put(row.table(), row.instance()));
    return stored.stream()
        .filter(table -> !changing.contains(table.id()))
        .filter(table -> !instance.equals(registeredInstances.get(table.id())))
        .flatMap(table -> locator.describe(instance, table.id(), deadline).stream())
        .filter(table -> table.isLive() && !isInSwap(table, deadline))
        .map(
            table ->
                new OrphanedTable(table, registeredInstances.getOrDefault(table.stored().id(), "")))
        .filter(
            orphan ->
                orphan.servingInstance().isEmpty()
                    ? !isCached(orphan.table())
                    : isLeftoverCopy(orphan, deadline))
        .toList();
  }

  /** Returns whether this copy is inactive and the registered instance serves the table. */
  private boolean isLeftoverCopy(OrphanedTable orphan, Deadline deadline) {
    return !orphan.table().serves()
        && locator
            .describe(orphan.servingInstance(), orphan.table().stored().id(), deadline)
            .filter(LocatedTable::serves)
            .isPresent();
  }

  /** Checks the swap record too, because a restored metadata store may not know the swap. */
  private boolean isInSwap(LocatedTable table, Deadline deadline) {
    TableDefinition definition = table.definition();
    return table.swap() != null
        && swaps.isActive(definition.account(), definition.name(), table.swap().id(), deadline);
  }

  private boolean isCached(LocatedTable table) {
    TableDefinition definition = table.definition();
    TableHandle handle = tables.cached(definition.account(), definition.name());
    return handle != null && handle.id().equals(definition.id());
  }

  private List<StoredTable> tables(String instance, Deadline deadline) {
    try (Lease<StorageEngine> lease = backends.lease(instance, deadline)) {
      return lease.service().tables(deadline);
    }
  }

  /**
   * Distinguishes an {@link OrphanedTable#label} from the name of an orphan that a backend reports.
   */
  public static boolean isLabel(String data) {
    return data.contains("/");
  }

  /**
   * Deletes the named tables if they are still orphaned and have no deletion protection.
   *
   * @return the labels of the deleted tables
   */
  public List<String> delete(String instance, List<String> labels, Deadline deadline) {
    List<String> deleted = new ArrayList<>();
    for (OrphanedTable orphan : list(instance, deadline)) {
      if (labels.contains(orphan.label())
          && !orphan.isProtected()
          && delete(orphan.table(), deadline)) {
        deleted.add(orphan.label());
      }
    }
    return deleted;
  }

  private boolean delete(LocatedTable table, Deadline deadline) {
    try (Lease<StorageEngine> lease = backends.lease(table.instance(), deadline)) {
      // The backend finishes a deferred drop in the background.
      Optional<StoredTable> unused = lease.service().delete(table.stored().at(), deadline);
      return true;
    } catch (StaleRevisionException | TableNotFoundException e) {
      // The table was changed or deleted concurrently.
      return false;
    }
  }
}
