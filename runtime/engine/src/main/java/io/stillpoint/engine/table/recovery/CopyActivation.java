package io.stillpoint.engine.table.recovery;

import static io.stillpoint.engine.job.transfer.TableData.defaultDeadline;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableLineage;
import io.stillpoint.format.table.TableSwap;
import io.stillpoint.format.table.TableSwap.Role;

/**
 * Makes the copy that an operator has chosen serve its table. Deletes nothing. If it is
 * interrupted, the table still needs recovery and the operator repeats the command.
 */
public record CopyActivation(NameRegistry registry, TableDirectory tables) {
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
      // An interrupted catch-up may have written items without their index entries.
      definition =
          definition.withIndexes(
              definition.indexes().stream()
                  .map(index -> index.with(IndexStatus.CREATING, true))
                  .toList(),
              definition.nextSpace());
    }
    TableLineage lineage = definition.lineage().withCutoverNumber(cutoverNumber);
    tables.locator().alter(chosen, definition.withSwap(null, lineage), defaultDeadline());
    tables.invalidate(table.account(), table.name());
    TableSwap retired = new TableSwap("recovery", Role.MOVED, cutoverNumber, chosen.instance());
    for (LocatedTable other : table.others(chosen).filter(LocatedTable::isActive).toList()) {
      tables.locator().alter(other, other.definition().withSwap(retired), defaultDeadline());
    }
  }
}
