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

  /** Records the error if it is a refusal. */
  void record(SQLException e) {
    Refusal.of(e)
        .ifPresent(
            refusal -> latest = new Occurrence(refusal, Deadline.after(refusal.reportedFor())));
  }

  Optional<Refusal> latest() {
    return Optional.ofNullable(latest)
        .filter(last -> !last.expiry().hasPassed())
        .map(Occurrence::refusal);
  }
}
