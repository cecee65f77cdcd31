package io.stillpoint.engine.admin;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Reports the state and progress of one table in a swap.
 *
 * @param servingInstance the instance that currently serves the table
 * @param otherInstance the target before cutover; the instance with the old copy after cutover
 * @param phase the current step; empty if the swap has ended or waits for an operator
 * @param progress the progress of the current phase
 * @param cutovers the number of cutovers, including those of {@link Swaps#back}
 * @param items the number of items that the bulk copy has transferred
 * @param bytes the DynamoDB size of those items
 * @param replicatedKeys the number of dirty keys copied during catch-up
 * @param changedKeys the approximate number of keys under which the old copy is out of date; empty
 *     unless the state is {@code CUT_OVER} and the keys could be counted
 * @param pauses the number of write pauses
 * @param pauseMillis the duration of the latest write pause
 * @param needsRecovery whether the table was lost after its cutover, so that the swap can be
 *     neither finished nor reversed before {@code recover}
 * @param problem the reason why the swap is waiting or was aborted, or empty
 * @param actions what an operator can do with the whole swap now
 * @param job the ID of the job that works on the swap; empty while there is none
 */
public record SwapSummary(
    String id,
    String account,
    String table,
    String servingInstance,
    String otherInstance,
    State state,
    Optional<SwapPhase> phase,
    Progress progress,
    long cutovers,
    long items,
    long bytes,
    long replicatedKeys,
    OptionalLong changedKeys,
    long pauses,
    long pauseMillis,
    Instant startedAt,
    Instant updatedAt,
    boolean needsRecovery,
    Optional<String> problem,
    List<JobAction> actions,
    Optional<String> job) {

  /** The state of a swap. */
  public enum State {
    /** The table is being copied to the other instance. */
    MOVING,
    /** The table has moved, and its old copy is kept. */
    CUT_OVER,
    /** The move is being canceled. */
    ABORTING,
    /** The old copy is being deleted. */
    FINISHING,
    /** Only the serving instance has the table. */
    ENDED
  }

  /** Returns whether the swap has ended or is waiting for an operator's decision. */
  public boolean isSettled() {
    return state == State.CUT_OVER || state == State.ENDED;
  }
}
