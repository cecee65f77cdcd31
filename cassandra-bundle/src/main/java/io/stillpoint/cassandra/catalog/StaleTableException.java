package io.stillpoint.cassandra.catalog;

import io.stillpoint.api.storage.CommitOutcome;

/**
 * Signals that a table is not at the expected revision. Unlike the SPI's exception, it has all that
 * a commit must report.
 */
public final class StaleTableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient CommitOutcome.Stale outcome;

  StaleTableException(CommitOutcome.Stale outcome) {
    super("stale revision", null, false, false);
    this.outcome = outcome;
  }

  public CommitOutcome.Stale outcome() {
    return outcome;
  }
}
