package io.stillpoint.engine.admin;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Reports a background job of any kind. No component is null.
 *
 * @param kind one lowercase word for scripts and metrics, such as {@code backup} or {@code swap}
 * @param title what the job does, for people, such as {@code Backfill of index byArtist}
 * @param account the account of the table, or empty if it is unknown
 * @param table empty if the job concerns no single table
 * @param state the phase that the job is in, or its outcome
 * @param stalled whether the job has made no progress for so long that the health check warns
 * @param progress the work done in the latest phase, usually in items
 * @param bytes the DynamoDB size of those items, the size of a copied database, or 0 if the job
 *     does not measure it
 * @param problem the operator's text about why the job waits, has stalled or has failed, a
 *     completed job's warning, or empty
 * @param problemCode the kind of that problem; {@code NONE} also for a stall without a known cause
 * @param actions what an operator can do with the job now
 */
public record JobSummary(
    String id,
    String kind,
    String title,
    String account,
    String table,
    JobState state,
    boolean stalled,
    Progress progress,
    long bytes,
    Instant startedAt,
    Optional<String> problem,
    Problem.Code problemCode,
    List<JobAction> actions) {
  public JobSummary {
    actions = List.copyOf(actions);
  }

  /** Returns whether the job concerns one table, and not a whole instance. */
  public boolean hasTable() {
    return !table.isEmpty();
  }

  /** Returns the stage of the job's state. */
  public JobState.Stage stage() {
    return state.stage();
  }

  /** Returns whether the job has completed, failed or been canceled. */
  public boolean finished() {
    return stage().isFinished();
  }
}
