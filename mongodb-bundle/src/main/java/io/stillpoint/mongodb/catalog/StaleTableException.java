package io.stillpoint.mongodb.catalog;

import io.stillpoint.api.storage.CommitOutcome;

/**
 * Thrown when a table is not LIVE at the expected revision. Unlike the SPI's exception, it carries
 * everything that a commit's outcome needs.
 */
public final class StaleTableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient CommitOutcome.Stale outcome;

  StaleTableException(CommitOutcome.Stale outcome) {
    super(outcome.toString());
    this.outcome = outcome;
  }

  public CommitOutcome.Stale outcome() {
    return outcome;
  }
}
