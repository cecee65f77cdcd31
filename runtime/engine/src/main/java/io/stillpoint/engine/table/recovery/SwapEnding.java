package io.stillpoint.engine.table.recovery;

import static io.stillpoint.engine.job.transfer.TableData.defaultDeadline;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.SwapRecord;
import io.stillpoint.engine.catalog.SwapRecord.Member;
import io.stillpoint.engine.catalog.SwapRecord.State;
import io.stillpoint.engine.catalog.SwapRecords;
import io.stillpoint.engine.catalog.TableLocator;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.support.concurrent.Retry;
import java.util.Optional;

/**
 * Ends the swap of a table that is being recovered. The swap's record describes copies as they were
 * before the restore, and its job would overwrite or delete the copy that the operator did not
 * choose. Without the record, that copy is reported as stale.
 */
record SwapEnding(
    SwapRecords records, NameRegistry registry, TableLocator locator, EngineClock clock) {
  /** Ends the table's open swap, unless other tables of its group still need it. Blocks. */
  void endSwapOf(TableId table) {
    // The swap's job may save its record at the same time.
    Retry.on(StaleRevisionException.class)
        .call(
            defaultDeadline(),
            () ->
                records.listOpen().stream()
                    .filter(record -> isLastMember(record, table))
                    .map(this::end)
                    .toList());
  }

  private SwapRecord end(SwapRecord record) {
    return records.update(
        record.withState(State.ENDED, Optional.of("The table was recovered."), clock.instant()));
  }

  private boolean isLastMember(SwapRecord record, TableId table) {
    return record.members().stream().anyMatch(member -> member.table().equals(table))
        && record.members().stream()
            .allMatch(member -> member.table().equals(table) || hasLeft(record, member));
  }

  /** After cutover, only a recovery takes the swap out of a table's definition. */
  private boolean hasLeft(SwapRecord record, Member member) {
    if (record.state() != State.CUT_OVER) {
      return false;
    }
    Optional<TableRegistration> registration =
        registry
            .find(record.account(), member.name(), defaultDeadline())
            .filter(row -> row.table().equals(member.table()));
    try {
      return registration
          .flatMap(row -> locator.locate(row, defaultDeadline()))
          .map(LocatedTable::swap)
          .isEmpty();
    } catch (StorageException | ServiceException e) {
      // That table awaits its instance or its own recovery.
      return false;
    }
  }
}
