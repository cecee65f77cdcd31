package io.stillpoint.engine.swap;

import static io.stillpoint.engine.swap.SwapContext.defaultDeadline;

import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.SwapRecord;
import io.stillpoint.engine.catalog.SwapRecord.State;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.format.table.TableSwap;
import io.stillpoint.format.table.TableSwap.Role;

/**
 * Implements {@code swap:recover}: falls back to the old copy when the serving instance has lost a
 * table after cutover. Safe to repeat after a crash.
 */
public final class SwapRecovery {
  private final SwapContext context;

  public SwapRecovery(SwapContext context) {
    this.context = context;
  }

  /**
   * Makes the old copy serve the table. Writes since the cutover are lost.
   *
   * @return the record that the caller must store to finish the swap
   * @throws ServiceException if the table is not lost, or no complete old copy exists
   */
  public SwapRecord recover(SwapRecord record) {
    // Existence is not enough: a restore may have brought back an inactive copy.
    if (context
        .locator()
        .describe(record.source(), record.table(), defaultDeadline())
        .filter(LocatedTable::serves)
        .isPresent()) {
      throw ServiceException.validation(
          "'%s' still serves table '%s', so nothing is lost. To move it back, run swap:back %s."
              .formatted(record.source(), record.name(), record.name()));
    }
    TableRegistration registered =
        context.registry().get(record.account(), record.name(), record.table(), defaultDeadline());
    LocatedTable oldCopy =
        context
            .locator()
            .describe(record.target(), record.table(), defaultDeadline())
            .filter(copy -> copy.isLive() && copy.swap() != null)
            .filter(copy -> copy.swap().id().equals(record.id()))
            .orElseThrow(
                () ->
                    ServiceException.validation(
                        "'%s' has no copy of table '%s' to recover from. Restore a database backup."
                            .formatted(record.target(), record.name())));
    // Re-read the swap record: a concurrent cutover would also look like a lost table.
    context.records().requireUnchanged(record, defaultDeadline());
    TableSwap swap = oldCopy.swap();
    if (!swap.serves() && !TargetProvisioner.wasComplete(swap)) {
      throw ServiceException.validation(
          ("'%s' has an incomplete copy of table '%s': it was still loading when '%s' lost"
                  + " the table. Restore a database backup.")
              .formatted(record.target(), record.name(), record.source()));
    }
    if (swap.role() != Role.SERVES) {
      oldCopy = context.locator().alter(oldCopy, swap.with(Role.SERVES), defaultDeadline());
    }
    context.tables().update(oldCopy.stored(), oldCopy.instance());
    context.registry().move(registered, oldCopy.instance(), defaultDeadline());
    return record
        .afterCutover()
        .withState(
            State.FINISHING,
            "'"
                + record.source()
                + "' lost the table. It was recovered from the old copy, as of the last cutover.");
  }
}
