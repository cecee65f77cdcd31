package io.stillpoint.engine.deployment.signed;

/**
 * Why a server does not act on the record in the metadata store.
 *
 * @param reason for people
 */
record Refusal(Cause cause, RecordRows.Stored stored, String reason) {
  enum Cause {
    /** The row is damaged, or this server's master key has not signed it. */
    UNTRUSTED,
    /** The row is older than the server's copy, which has not replaced it. */
    OUTDATED,
    /** The row is genuine, but neither it nor the server's copy descends from the other. */
    DIVERGED
  }

  String message() {
    return "The deployment record in the metadata store is refused, and this server keeps what it runs. "
        + reason
        + (reason.endsWith(" recover.") ? "" : " Run recover.");
  }
}
