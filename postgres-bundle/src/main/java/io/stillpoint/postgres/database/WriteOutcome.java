package io.stillpoint.postgres.database;

/** The outcome of a write transaction. */
public sealed interface WriteOutcome<T> {
  /**
   * The transaction committed, or rolled back at the request of its work. Carries the work's
   * result.
   */
  record Completed<T>(T result) implements WriteOutcome<T> {}

  /** The transaction was not applied and never will be. */
  record NotApplied<T>(String reason) implements WriteOutcome<T> {}

  /**
   * The transaction may have been applied, typically because the connection was lost during the
   * commit.
   */
  record Unknown<T>(String reason) implements WriteOutcome<T> {}
}
