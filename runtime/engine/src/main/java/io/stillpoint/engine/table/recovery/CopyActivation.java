package io.stillpoint.engine.table.recovery;

import static io.stillpoint.engine.job.transfer.TableData.defaultDeadline;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.catalog.TableLocator;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.changelog.ChangeLog;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.TableAdoption;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableLineage;
import io.stillpoint.format.table.TableSwap;
import io.stillpoint.format.table.TableSwap.Role;
import io.stillpoint.format.table.TimeToLive;
import java.util.Map;

/**
 * Makes the copy that an operator has chosen serve its table. Deletes no items. If it is
 * interrupted, the table still needs recovery and the operator repeats the command.
 */
public record CopyActivation(
    BackendDirectory backends,
    EngineClock clock,
    NameRegistry registry,
    TableDirectory tables,
    TableLocator locator) {
  /**
   * Registers and activates a complete copy, and retires any other active one. Blocks.
   *
   * @throws StaleRevisionException if the table has changed since it was examined
   */
  public void activate(TableCopies table, LocatedTable chosen) {
    // A new cutover number rules out the other copies, even those that are unreachable now.
    long cutoverNumber =
        table.isLossless(chosen)
            ? chosen.cutoverNumber()
            : TableLineage.nextCutoverNumber(table.highestCutoverNumber());
    TableDefinition definition = chosen.definition();
    if (table.registration() == null) {
      registry.add(
          new TableRegistration(
              table.account(), table.name(), definition.id(), chosen.instance(), cutoverNumber, 0),
          defaultDeadline());
    } else {
      registry.move(table.registration(), chosen.instance(), cutoverNumber, defaultDeadline());
    }
    if (chosen.hasRole(Role.COPY)) {
      // An interrupted catch-up may have written items without their index entries and records.
      definition = withBackfills(discardChangeLog(chosen));
    }
    if (table.registration() == null) {
      definition = definition.with(TableAdoption.SETTING, new TableAdoption(clock.millis()));
    }
    TableLineage lineage = definition.lineage().withCutoverNumber(cutoverNumber);
    locator.alter(chosen, definition.withSwap(null, lineage), defaultDeadline());
    tables.invalidate(table.account(), table.name());
    TableSwap retired = new TableSwap("recovery", Role.MOVED, cutoverNumber, chosen.instance());
    for (LocatedTable other : table.others(chosen).filter(LocatedTable::isActive).toList()) {
      locator.alter(other, other.definition().withSwap(retired), defaultDeadline());
    }
  }

  /** Returns a definition with a new stream, so that no consumer reads across the gap unaware. */
  private TableDefinition discardChangeLog(LocatedTable copy) {
    TableDefinition definition = copy.definition();
    ChangeLogSettings log = definition.setting(ChangeLogSettings.SETTING).orElse(null);
    if (log == null) {
      return definition;
    }
    TableHandle writable =
        new TableHandle(definition.withSwap(null), copy.stored().revision(), copy.instance());
    try (Lease<StorageEngine> lease = backends.lease(copy.instance(), defaultDeadline())) {
      new ChangeLog(writable, lease.service(), TableData::defaultDeadline).skipToEnd();
    }
    return definition.with(
        ChangeLogSettings.SETTING, log.withStreamReplaced(clock.instant()).withPins(Map.of()));
  }

  private static TableDefinition withBackfills(TableDefinition table) {
    return table
        .withIndexes(
            table.indexes().stream().map(index -> index.with(IndexStatus.CREATING, true)).toList(),
            table.nextSpace())
        .with(
            TimeToLive.SETTING,
            table
                .setting(TimeToLive.SETTING)
                .map(ttl -> new TimeToLive(ttl.attribute(), ttl.space(), true))
                .orElse(null));
  }
}
