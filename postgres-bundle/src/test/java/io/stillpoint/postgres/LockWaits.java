package io.stillpoint.postgres;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.fixtures.postgres.TestServer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Synchronizes tests on lock waits in {@code pg_locks}. */
public final class LockWaits {
  private LockWaits() {}

  /**
   * Waits until at least {@code sessions} sessions of a database are waiting for a lock of the
   * given type.
   *
   * @param call a call that is expected to block; the wait fails if it completes
   * @param message the assertion message
   */
  public static void await(
      String database, String lockType, int sessions, Future<?> call, String message)
      throws SQLException {
    Deadline deadline = Deadline.after(TestTimeouts.standard());
    try (Connection connection = TestServer.connect(database);
        PreparedStatement select =
            connection.prepareStatement(
                "SELECT count(DISTINCT l.pid) FROM pg_locks l JOIN pg_stat_activity a USING (pid)"
                    + " WHERE NOT l.granted AND a.datname = ? AND l.locktype = ?")) {
      select.setString(1, database);
      select.setString(2, lockType);
      int seen = -1;
      while (!deadline.hasPassed() && !call.isDone()) {
        try (ResultSet rows = select.executeQuery()) {
          rows.next();
          seen = rows.getInt(1);
        }
        if (seen >= sessions) {
          return;
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
      }
      throw new AssertionError(
          message
              + "; seen: "
              + seen
              + " sessions waiting for a lock of type "
              + lockType
              + ", expected "
              + sessions
              + (call.isDone()
                  ? "; the call completed without blocking"
                  : " within " + TestTimeouts.standard()));
    }
  }
}
