package io.stillpoint.engine.lifecycle;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.NeedsRecoveryException;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.model.TableRef;
import io.stillpoint.format.table.TableStatus;
import java.util.Optional;
import java.util.function.Consumer;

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

  /** Returns the named table, or empty if the account has no such table. */
  public Optional<TableInfo> find(String account, TableRef ref, Deadline deadline) {
    if (ref.account() != null && !ref.account().equals(account)) {
      return Optional.empty();
    }
    TableHandle cached = tables.validated(account, ref.name());
    if (cached != null) {
      // The cached route saves a registry read and works while the metadata store is unavailable.
      Optional<TableInfo> live =
          tables
              .locator()
              .follow(cached, deadline)
              .filter(LocatedTable::isLive)
              .map(TableFinder::toInfo);
      if (live.isPresent()) {
        return live;
      }
    }
    Deadline expiry = Deadline.after(tables.maxRouteAge());
    return registry
        .find(account, ref.name(), deadline)
        .flatMap(row -> find(row, copy -> tables.cache(copy, expiry), deadline));
  }

  /**
   * Returns a registered table, or empty if it has been deleted.
   *
   * @throws NeedsRecoveryException if no copy may serve the table
   */
  public Optional<TableInfo> find(TableRegistration row, Deadline deadline) {
    return find(row, copy -> {}, deadline);
  }

  private Optional<TableInfo> find(
      TableRegistration row, Consumer<LocatedTable> onServing, Deadline deadline) {
    Optional<LocatedTable> located = tables.locator().locate(row, deadline);
    located.filter(LocatedTable::serves).ifPresent(onServing);
    return located
        .map(TableFinder::toInfo)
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

  private static TableInfo toInfo(LocatedTable table) {
    TableStatus status = table.isLive() ? table.definition().status() : TableStatus.DELETING;
    return new TableInfo(table.definition(), status, table.stored().revision(), table.instance());
  }
}
