package io.stillpoint.postgres.database;

import io.stillpoint.api.storage.Deadline;
import java.sql.SQLException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the latest {@link Refusal} for a while. A success does not clear it, because a full
 * disk, for example, still takes the writes that fit into existing pages. Thread-safe.
 */
final class RecentRefusals {
  private record Occurrence(Refusal refusal, Deadline expiry) {}

  private volatile @Nullable Occurrence latest;

  /** Whether the current outage began with a full disk. */
  private boolean stoppedByFullDisk;

  /** Records the error if it is a refusal. */
  void record(SQLException e) {
    Refusal.of(e)
        .ifPresent(
            refusal -> latest = new Occurrence(refusal, Deadline.after(refusal.reportedFor())));
  }

  /**
   * Adds the cause to an outage that began with a full disk, for as long as it lasts. PostgreSQL
   * stops if it cannot write its WAL, and tells only the session that tried.
   *
   * @param outage the result of each check: null if the database is available
   */
  synchronized @Nullable DatabaseException explain(@Nullable DatabaseException outage) {
    if (outage == null
        || !(outage.getCause() instanceof SQLException cause && SqlErrors.isUnreachable(cause))) {
      stoppedByFullDisk = false;
      return outage;
    }
    stoppedByFullDisk |= latest().equals(Optional.of(Refusal.DISK_FULL));
    return stoppedByFullDisk
        ? new DatabaseException(
            "Before this outage, PostgreSQL reported that %s. %s"
                .formatted(Refusal.DISK_FULL.causeAndRemedy(), outage.getMessage()),
            true,
            cause)
        : outage;
  }

  Optional<Refusal> latest() {
    return Optional.ofNullable(latest)
        .filter(last -> !last.expiry().hasPassed())
        .map(Occurrence::refusal);
  }
}
