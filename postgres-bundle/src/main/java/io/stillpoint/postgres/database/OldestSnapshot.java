package io.stillpoint.postgres.database;

import io.stillpoint.api.storage.Deadline;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Names a session that has long kept PostgreSQL from removing dead rows, which slows writes and
 * Scans (NET-2). It times the session itself, because PostgreSQL hides when the transactions of
 * other roles began. It never reads a query, which can contain secrets. Not thread-safe.
 */
final class OldestSnapshot {
  /** A database with fewer transactions since the snapshot has too few dead rows to matter. */
  static final int MIN_TRANSACTIONS = 5_000;

  /**
   * An open write holds back the snapshots of every database, so it comes before them. A standby's
   * session has no database. A vacuum's snapshot retains nothing.
   */
  private static final String SELECT =
      """
      SELECT pid, horizon::text, age(horizon),
        concat_ws(', ', 'user ' || usename, 'application ' || nullif(application_name, '')) AS details
      FROM pg_stat_activity, LATERAL (VALUES (1, backend_xid),
        (2, CASE WHEN datname IS NULL OR datname = current_database() THEN backend_xmin END)) h (rank, horizon)
      WHERE horizon IS NOT NULL AND pid <> pg_backend_pid()
      AND pid NOT IN (SELECT pid FROM pg_stat_progress_vacuum)
      ORDER BY age DESC, rank, pid LIMIT 1\
      """;

  private record Holder(int pid, String horizon) {}

  private final Duration minAge;
  private @Nullable Holder known;
  private Deadline warningDue;

  OldestSnapshot(Duration minAge) {
    this.minAge = minAge;
    warningDue = Deadline.after(minAge);
  }

  /** Returns a warning once the samples of {@code minAge} have all found the same snapshot. */
  Optional<String> sample(Connection connection) throws SQLException {
    try (PreparedStatement select = connection.prepareStatement(SELECT);
        ResultSet row = select.executeQuery()) {
      if (!row.next()) {
        known = null;
        return Optional.empty();
      }
      Holder holder = new Holder(row.getInt("pid"), row.getString("horizon"));
      if (!holder.equals(known)) {
        known = holder;
        warningDue = Deadline.after(minAge);
      }
      if (!warningDue.hasPassed() || row.getLong("age") < MIN_TRANSACTIONS) {
        return Optional.empty();
      }
      return Optional.of(
          ("The session with pid %1$s (%2$s) has held a snapshot for over %3$s minutes. PostgreSQL keeps"
                  + " every row that was replaced since, so writes and Scans become slower. Let it finish."
                  + " If requests time out, cancel the job that snapshot:list shows, or for another"
                  + " program run SELECT pg_terminate_backend(%1$s).")
              .formatted(holder.pid(), row.getString("details"), minAge.toMinutes()));
    }
  }
}
