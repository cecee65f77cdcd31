package io.stillpoint.postgres.database;

import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Future;

/**
 * A pooled connection that is borrowed across several calls, such as for a snapshot or a key lock.
 */
public final class PinnedConnection implements AutoCloseable {
  private final ConnectionLeases.Lease lease;

  PinnedConnection(ConnectionLeases.Lease lease) {
    this.lease = lease;
  }

  public Session session() {
    return lease.session();
  }

  /** Lets the connection remain in use after the deadline with which it was borrowed. */
  public void clearDeadline() {
    lease.call().clearDeadline();
  }

  /**
   * Schedules the connection to be killed, to limit the duration of one operation.
   *
   * @param onTimeout runs just before the connection is killed
   * @return the timer, which the caller must cancel when the operation finishes
   */
  public Future<?> killAfter(Duration timeout, Runnable onTimeout) {
    return lease.call().killAfter(timeout, onTimeout);
  }

  /**
   * Checks that the connection has not been killed. Killing is asynchronous, so without this check
   * a new statement could still start.
   *
   * @throws SQLException after {@link #kill} or an abort of the instance
   */
  public void requireOpen() throws SQLException {
    if (lease.call().isKilled()) {
      throw new SQLException("the connection was aborted", "08003");
    }
  }

  /**
   * Closes the physical connection, failing any running statement. May be called from any thread.
   */
  public void kill() {
    lease.call().kill();
  }

  /**
   * Rolls back any open transaction and returns the connection to the pool. Call once, with no
   * statement running.
   */
  @Override
  public void close() {
    lease.close();
  }
}
