package io.stillpoint.engine.item.write;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.catalog.TableHandle;
import java.util.List;

/** Commits changes to a table's own bookkeeping entries, in cooperation with a running swap. */
public final class MaintenanceWrites {
  private MaintenanceWrites() {}

  /**
   * Commits changes atomically and waits for the outcome.
   *
   * @return the changes whose expectation failed; if there are any, nothing was applied
   * @throws StaleRevisionException if the table's definition has changed or its writes are paused
   * @throws OutcomeUnknownException if the changes may have been applied
   */
  public static List<Change> commit(
      StorageEngine storage, TableHandle table, List<Change> changes, Deadline deadline) {
    if (table.definition().isPaused()) {
      throw WriteCommitter.paused(table);
    }
    CommitOutcome outcome = Commits.commit(storage, WritePlan.of(table, changes).batch(), deadline);
    return switch (outcome) {
      case CommitOutcome.Applied _ -> List.of();
      case CommitOutcome.Mismatch mismatch ->
          mismatch.failed().keySet().stream().map(changes::get).toList();
      case CommitOutcome.Unknown unknown -> throw new OutcomeUnknownException(unknown.reason());
      default -> throw Commits.notApplied(table.instance(), outcome);
    };
  }
}
