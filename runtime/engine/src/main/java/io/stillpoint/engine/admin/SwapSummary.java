package io.stillpoint.engine.admin;

import java.time.Instant;
import java.util.Objects;

/**
 * Reports the state and progress of a swap.
 *
 * @param servingInstance the instance that currently serves the table
 * @param otherInstance the target before cutover; the instance with the old copy after cutover
 * @param state {@code MOVING}, {@code CUT_OVER}, {@code ABORTING}, {@code FINISHING} or {@code
 *     ENDED}
 * @param phase the current step, such as {@code COPYING}; empty if the swap has ended or waits for
 *     an operator
 * @param progress the progress of the current phase
 * @param cutovers the number of cutovers, including those of {@link Swaps#back}
 * @param entries the number of items, index entries and idempotency tokens in the initial copy
 * @param bytes the size of those entries
 * @param replicatedKeys the number of dirty keys copied during catch-up
 * @param dirtyKeys the number of dirty keys remaining at the last count
 * @param pauses the number of write pauses
 * @param pauseMillis the duration of the latest write pause
 * @param problem the reason why the swap is waiting or was aborted, or empty
 */
public record SwapSummary(
    String id,
    String account,
    String table,
    String servingInstance,
    String otherInstance,
    String state,
    String phase,
    Progress progress,
    long cutovers,
    long entries,
    long bytes,
    long replicatedKeys,
    long dirtyKeys,
    long pauses,
    long pauseMillis,
    Instant startedAt,
    Instant updatedAt,
    String problem) {
  public SwapSummary {
    Objects.requireNonNull(id, "id");
    Objects.requireNonNull(account, "account");
    Objects.requireNonNull(table, "table");
    Objects.requireNonNull(servingInstance, "servingInstance");
    Objects.requireNonNull(otherInstance, "otherInstance");
    Objects.requireNonNull(state, "state");
    Objects.requireNonNull(phase, "phase");
    Objects.requireNonNull(progress, "progress");
    Objects.requireNonNull(startedAt, "startedAt");
    Objects.requireNonNull(updatedAt, "updatedAt");
    Objects.requireNonNull(problem, "problem");
  }

  /** Returns whether the swap has ended or is waiting for an operator's decision. */
  public boolean isSettled() {
    return state.equals("CUT_OVER") || state.equals("ENDED");
  }
}
