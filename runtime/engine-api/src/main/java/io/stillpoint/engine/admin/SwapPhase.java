package io.stillpoint.engine.admin;

/**
 * How far one table of a swap has come. The job always works on the table in the earliest phase, so
 * no table of a table group cuts over before all are verified. The constant names are stored.
 */
public enum SwapPhase implements JobState {
  PENDING,
  COPYING,
  CATCHING_UP,
  VERIFYING,
  FINAL_CATCH_UP,
  CUTTING_OVER,
  CLEANING_UP,
  DONE
}
