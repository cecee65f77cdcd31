package io.stillpoint.api.storage;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A table and the revision that the caller expects it to have. */
public record TableRevision(TableId table, long revision) {
  public TableRevision {
    Objects.requireNonNull(table, "table");
  }

  /**
   * Applies the revision fence: a call may proceed only if the table is LIVE at this revision.
   *
   * @param current the table's catalog record, or null if it does not exist
   * @return null if the call may proceed; otherwise the outcome to report
   */
  public CommitOutcome.@Nullable Stale fence(@Nullable StoredTable current) {
    if (current == null) {
      return new CommitOutcome.Stale(table, 0, null);
    }
    return current.revision() == revision && current.state() == TableState.LIVE
        ? null
        : new CommitOutcome.Stale(table, current.revision(), current.state());
  }
}
