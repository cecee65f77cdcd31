package io.stillpoint.support.coordination;

/**
 * Bounds the history in a metadata store: completed intents and the revision ledger. The writes
 * that add rows also delete old ones, so no background task is needed.
 */
public final class Retention {
  /** The number of most recent sequence numbers whose rows are kept. */
  public static final int KEPT_ROWS = 10_000;

  /** The most rows that one write deletes, which keeps it short even if there is a backlog. */
  public static final int PURGE_LIMIT = 1_000;

  /** The ledger is purged when a new revision is a multiple of this. */
  public static final int LEDGER_PURGE_INTERVAL = 100;

  private Retention() {}
}
