package io.stillpoint.engine.admin;

import java.time.Instant;
import java.util.Objects;

/**
 * A swap as operators see it.
 *
 * @param from the instance that has the table
 * @param to the other one
 * @param state SWITCH while the table is on its way, HOLD once it has changed sides, ABORT or
 *     FINISH while the swap ends, ENDED
 * @param doing what is done just now, in a word; empty if nothing is
 * @param pace how far that is
 * @param switches how often the table has changed sides
 * @param entries entries that were copied from a snapshot: items, index entries, tokens
 * @param bytes their bytes
 * @param carried keys that were written meanwhile and carried over
 * @param dirty keys that were left at the last look
 * @param pauses how often writes were paused
 * @param pauseMillis how long the last pause took
 * @param problem why it waits or why it was given up; empty if nothing is wrong
 */
public record SwapSummary(
    String id,
    String account,
    String table,
    String from,
    String to,
    String state,
    String doing,
    Pace pace,
    long switches,
    long entries,
    long bytes,
    long carried,
    long dirty,
    long pauses,
    long pauseMillis,
    Instant began,
    Instant changed,
    String problem) {
  public SwapSummary {
    Objects.requireNonNull(id, "id");
    Objects.requireNonNull(account, "account");
    Objects.requireNonNull(table, "table");
    Objects.requireNonNull(from, "from");
    Objects.requireNonNull(to, "to");
    Objects.requireNonNull(state, "state");
    Objects.requireNonNull(doing, "doing");
    Objects.requireNonNull(pace, "pace");
    Objects.requireNonNull(began, "began");
    Objects.requireNonNull(changed, "changed");
    Objects.requireNonNull(problem, "problem");
  }

  /** Whether nothing more happens until an operator wants it. */
  public boolean isSettled() {
    return state.equals("CUT_OVER") || state.equals("ENDED");
  }
}
