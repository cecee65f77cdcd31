package io.stillpoint.sqlite.database;

import java.util.Objects;

/** The outcome of a write operation. */
public sealed interface WriteOutcome<T> {
  /**
   * The operation's transaction is durable.
   *
   * @param result the operation's return value, which may describe a failed precondition
   */
  record Committed<T>(T result) implements WriteOutcome<T> {}

  /** The operation was not applied and never will be. */
  record NotApplied<T>(String reason) implements WriteOutcome<T> {
    public NotApplied {
      Objects.requireNonNull(reason, "reason");
    }
  }

  /** The operation may have been applied, or may still be. */
  record Unknown<T>(String reason) implements WriteOutcome<T> {
    public Unknown {
      Objects.requireNonNull(reason, "reason");
    }
  }

  /** The operation threw and was rolled back, without affecting the rest of its group. */
  record Failed<T>(Exception cause) implements WriteOutcome<T> {
    public Failed {
      Objects.requireNonNull(cause, "cause");
    }
  }
}
