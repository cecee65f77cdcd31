package io.stillpoint.engine.admin;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reports the poller's activity since the engine started, and its pending work.
 *
 * @param passes the number of reconciliation passes started
 * @param lastPass the start time of the latest pass
 * @param lastPassDuration the duration of the latest completed pass
 * @param nextWake the time of the next scheduled transition, if any
 * @param wakes the number of wake-ups by reason
 * @param operations table creations and deletions in progress
 * @param backfills the unfinished index backfills of all servers
 * @param drops the deferred drops of all instances
 * @param problem the reason why the operations could not be listed, or empty
 */
public record PollerStatus(
    State state,
    long passes,
    Optional<Instant> lastPass,
    Duration lastPassDuration,
    Optional<Instant> nextWake,
    Map<String, Long> wakes,
    List<Operation> operations,
    List<Backfill> backfills,
    List<Drop> drops,
    Optional<String> problem) {
  /** Whether the poller has anything to do. */
  public enum State {
    IDLE,
    /** A pass is running, or work is pending. */
    WORKING
  }

  public PollerStatus {
    wakes = Map.copyOf(wakes);
    operations = List.copyOf(operations);
    backfills = List.copyOf(backfills);
    drops = List.copyOf(drops);
  }

  /**
   * A table creation, deletion or slow update in progress.
   *
   * @param name the API operation, such as {@code CreateTable}
   * @param due the earliest completion time; empty if the operation is not delayed
   * @param problem why this server's last attempt failed, or empty
   */
  public record Operation(
      String name,
      String account,
      String table,
      String instance,
      Optional<Instant> due,
      Optional<String> problem) {}

  /**
   * A deferred drop.
   *
   * @param table the table name, or its ID if the backend no longer has its definition
   * @param since the time at which the drop became due
   * @param holders empty if the cause is not a lock; the log then gives the cause
   */
  public record Drop(String instance, String table, Instant since, List<Holder> holders) {}

  /**
   * A database session that blocks a drop, with all its locks on the table.
   *
   * @param session the session, as the database identifies it
   * @param snapshot empty for a session of another server or program
   * @param heldSince the start of the blocking transaction, if the database reveals it
   * @param lockModes the database's names for the lock modes
   * @param objects the locked database objects
   */
  public record Holder(
      String session,
      Optional<Snapshot> snapshot,
      Optional<Instant> heldSince,
      List<String> lockModes,
      List<String> objects) {}

  /**
   * An open snapshot of this server.
   *
   * @param id what {@link Snapshots#close} takes
   */
  public record Snapshot(long id, String purpose) {}

  /**
   * An index backfill in progress.
   *
   * @param index the index name, or {@code (TTL)} for the expiry index
   * @param items the number of items scanned
   * @param state the state of its job; see {@link Jobs}
   * @param problem the reason for waiting, or empty
   */
  public record Backfill(
      String instance,
      String table,
      String index,
      long items,
      JobState state,
      Optional<String> problem) {}
}
