package io.stillpoint.postgres.database;

/**
 * Whether commits wait for a synchronous standby, and whether it answers.
 *
 * <p>A commit waits until the standby returns, even after its client has gone. Further commits
 * would each occupy another session, so nothing is written while replication is stalled. The
 * evidence is the waiting commit, because PostgreSQL lists a frozen standby as connected for a
 * minute.
 */
enum Replication {
  ASYNCHRONOUS,
  SYNCHRONOUS,
  STALLED;

  static final String STALL_AND_REMEDY =
      "commits are waiting for a synchronous standby; start the standby, or change synchronous_standby_names";

  /** Keeps a connecting server from adding its own commit to those that wait. */
  void requireNotStalled(Address address) throws DatabaseException {
    if (this == STALLED) {
      throw SqlErrors.cannotOpen(address, STALL_AND_REMEDY, null);
    }
  }
}
