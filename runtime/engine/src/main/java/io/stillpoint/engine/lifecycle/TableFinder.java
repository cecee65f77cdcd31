package io.stillpoint.engine.lifecycle;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.model.TableRef;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.format.table.TableSwap;
import java.util.Optional;

/**
 * Finds tables in any status for the operations that describe or change them. Unlike {@link
 * TableDirectory}, it always reads the current definition from the instance. Thread-safe.
 */
public final class TableFinder {
  private final NameRegistry registry;
  private final TableDirectory tables;
  private final TableLifecycle lifecycle;

  public TableFinder(NameRegistry registry, TableDirectory tables, TableLifecycle lifecycle) {
    this.registry = registry;
    this.tables = tables;
    this.lifecycle = lifecycle;
  }

  /** Returns false for an inactive copy. Only the registry knows where that table is now. */
  private static boolean serves(TableInfo table) {
    TableSwap swap = table.definition().swap();
    return swap == null || swap.serves();
  }

  /** Returns the named table, or empty if the account has no such table. */
  public Optional<TableInfo> find(String account, TableRef ref, Deadline deadline) {
    if (ref.account() != null && !ref.account().equals(account)) {
      return Optional.empty();
    }
    TableHandle cached = tables.cached(account, ref.name());
    if (cached != null) {
      // The cached route saves a registry read and works while the metadata store is unavailable.
      Optional<TableInfo> live =
          describe(cached.instance(), cached.id(), deadline)
              .filter(found -> found.status() != TableStatus.DELETING)
              .filter(TableFinder::serves);
      if (live.isPresent()) {
        return live;
      }
    }
    return registry.find(account, ref.name(), deadline).flatMap(row -> find(row, deadline));
  }

  /** Returns a registered table, or empty if it no longer exists. */
  public Optional<TableInfo> find(TableRegistration row, Deadline deadline) {
    return describe(row.instance(), row.table(), deadline)
        .or(
            () ->
                // A table that the backend has dropped stays DELETING until the deletion is due.
                lifecycle
                    .findDeletion(row, deadline)
                    .map(
                        deletion ->
                            new TableInfo(
                                deletion.definition(),
                                TableStatus.DELETING,
                                0,
                                deletion.instance())));
  }

  private Optional<TableInfo> describe(String instance, TableId table, Deadline deadline) {
    return tables
        .find(instance, table, deadline)
        .map(
            located ->
                new TableInfo(
                    located.definition(),
                    located.stored().state() == TableState.DELETING
                        ? TableStatus.DELETING
                        : located.definition().status(),
                    located.stored().revision(),
                    located.instance()));
  }
}
