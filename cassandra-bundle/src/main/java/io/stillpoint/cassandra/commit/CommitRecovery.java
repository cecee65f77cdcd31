package io.stillpoint.cassandra.commit;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.support.concurrent.Lookups;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * Finishes the committed batches and revokes the direct writes that their writers abandoned, and
 * retires the commit rows of stopped servers. Timing affects only progress: these actions are safe
 * on a live server. Not thread-safe.
 */
final class CommitRecovery {
  /**
   * The number of passes, about a second apart, for which a row must be unchanged before it is
   * retired.
   */
  private static final int RETIRE_AFTER_PASSES = 15;

  /**
   * Revoking a slow write wastes its work. Fewer passes than for retiring, which must come later.
   */
  private static final int REVOKE_AFTER_PASSES = 5;

  private record Observation(CommitRow row, int unchangedPasses) {}

  private final CommitRows commits;
  private final Finisher finisher;
  private final Decider decider;
  private final DirectWrites direct;
  private final Map<UUID, Observation> previous = new HashMap<>();
  private final Map<BatchId, Integer> passesAnnounced = new HashMap<>();

  CommitRecovery(CommitRows commits, Finisher finisher, Decider decider, DirectWrites direct) {
    this.commits = commits;
    this.finisher = finisher;
    this.decider = decider;
    this.direct = direct;
  }

  /** Counts the rows of the last pass that were registered before this server's. */
  int rank() {
    return (int) previous.keySet().stream().filter(decider::isYoungerThan).count();
  }

  /**
   * Finishes each batch that the previous pass also found listed, and revokes old direct writes.
   */
  void runPass(Deadline deadline) {
    List<CommitRow> rows = commits.list(deadline);
    previous.keySet().retainAll(rows.stream().map(CommitRow::server).toList());
    Set<BatchId> announced = new HashSet<>();
    rows.forEach(row -> announced.addAll(row.announced().keySet()));
    passesAnnounced.keySet().retainAll(announced);
    announced.forEach(attempt -> passesAnnounced.merge(attempt, 1, Integer::sum));
    for (CommitRow row : rows) {
      Observation before = previous.get(row.server());
      int unchanged =
          before != null && before.row().version() == row.version()
              ? before.unchangedPasses() + 1
              : 0;
      previous.put(row.server(), new Observation(row, unchanged));
      row.batches()
          .forEach((batch, locked) -> {
            if (before != null && before.row().batches().containsKey(batch)) {
              finisher.recover(batch, locked, deadline);
              decider.finished(batch);
            }
          });
      revokeAbandoned(row, deadline);
      if (unchanged >= RETIRE_AFTER_PASSES) {
        commits.retire(row, deadline);
      }
    }
  }

  private void revokeAbandoned(CommitRow row, Deadline deadline) {
    List<Announcement> abandoned =
        row.announced().values().stream()
            .filter(
                write -> Lookups.require(passesAnnounced, write.attempt()) >= REVOKE_AFTER_PASSES)
            .toList();
    direct.revoke(abandoned, deadline);
    abandoned.forEach(write -> decider.finished(write.attempt()));
  }
}
