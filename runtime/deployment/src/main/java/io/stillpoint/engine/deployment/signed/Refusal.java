package io.stillpoint.engine.deployment.signed;

/**
 * Why a server does not act on the record in the metadata store.
 *
 * @param reason for people
 */
record Refusal(Cause cause, RecordRows.Stored stored, String reason) implements Verdict {
  enum Cause {
    /** The row cannot be decoded. */
    DAMAGED,
    /** This server's master key has not signed the row. The reason includes the remedy. */
    UNSIGNED,
    /** The row is an ancestor of the server's copy, which may therefore replace it. */
    ANCESTOR,
    /** The row is too old to tell an ancestor from a branch with changes of its own. */
    OUTDATED,
    /** The row is genuine, but neither it nor the server's copy descends from the other. */
    DIVERGED
  }

  String message() {
    return "The deployment record in the metadata store is refused, and this server keeps what it runs. "
        + reason
        + (cause == Cause.UNSIGNED ? "" : " Run recover.");
  }
}
