package io.stillpoint.cassandra.commit;

import io.stillpoint.api.storage.Deadline;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Finishes committed batches that their writers abandoned, and retires the commit rows of stopped
 * servers. Timing affects only progress: both actions are safe on a live server. Not thread-safe.
 */
final class CommitRecovery {
  /**
   * The number of passes, about a second apart, for which a row must be unchanged before it is
   * retired.
   */
  private static final int RETIRE_AFTER_PASSES = 15;

  private record Observation(CommitRow row, int unchangedPasses) {}

  private final CommitRows commits;
  private final Finisher finisher;
  private final Decider decider;
  private final Map<UUID, Observation> previous = new HashMap<>();

  CommitRecovery(CommitRows commits, Finisher finisher, Decider decider) {
    this.commits = commits;
    this.finisher = finisher;
    this.decider = decider;
  }

  /** Counts the rows of the last pass that were registered before this server's. */
  int rank() {
    return (int) previous.keySet().stream().filter(decider::isYoungerThan).count();
  }

  /** Finishes each batch that the previous pass also found listed. */
  void runPass(Deadline deadline) {
    List<CommitRow> rows = commits.list(deadline);
    previous.keySet().retainAll(rows.stream().map(CommitRow::server).toList());
    for (CommitRow row : rows) {
      Observation before = previous.get(row.server());
      int unchanged =
          before != null && before.row().version() == row.version()
              ? before.unchangedPasses() + 1
              : 0;
      previous.put(row.server(), new Observation(row, unchanged));
      row.batches()
          .forEach(
              (batch, locked) -> {
                if (before != null && before.row().batches().containsKey(batch)) {
                  finisher.recover(batch, locked, deadline);
                  decider.finished(batch);
                }
              });
      if (unchanged >= RETIRE_AFTER_PASSES) {
        commits.retire(row, deadline);
      }
    }
  }
}
