package io.stillpoint.postgres.tck;

import io.stillpoint.api.storage.TableId;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.tck.harness.CommitHold;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Blocks writes to a table's items inside COMMIT. A deferred trigger waits for an advisory lock
 * that this object holds until it is closed.
 */
final class CommitTrigger implements CommitHold {
  private static final long LOCK = 7_001;

  private final Connection connection;

  private CommitTrigger(Connection connection) {
    this.connection = connection;
  }

  static CommitHold on(String database, TableId table) {
    String items = "t_" + table.toString().replace("-", "") + "_items";
    try {
      Connection connection = TestServer.connect(database);
      try (Statement statement = connection.createStatement()) {
        statement.execute("SELECT pg_advisory_lock(" + LOCK + ")");
        // Otherwise a group's lock timeout would roll the commit back and release its locks.
        statement.execute(
            "CREATE FUNCTION held_commit() RETURNS trigger LANGUAGE plpgsql SET lock_timeout = 0 AS"
                + " $$BEGIN PERFORM pg_advisory_xact_lock_shared("
                + LOCK
                + "); RETURN NULL; END$$");
        statement.execute(
            "CREATE CONSTRAINT TRIGGER held_commit AFTER INSERT OR UPDATE ON stillpoint."
                + items
                + " DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION held_commit()");
      }
      return new CommitTrigger(connection);
    } catch (SQLException e) {
      throw new IllegalStateException("cannot install the trigger that blocks commits", e);
    }
  }

  @Override
  public void awaitHeld(Duration timeout) {
    long end = System.nanoTime() + timeout.toNanos();
    while (!isHeld()) {
      if (System.nanoTime() - end > 0) {
        throw new AssertionError("no commit was blocked within " + timeout);
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
    }
  }

  private boolean isHeld() {
    try (Statement statement = connection.createStatement();
        ResultSet waiting =
            statement.executeQuery(
                "SELECT 1 FROM pg_locks WHERE locktype = 'advisory' AND NOT granted AND objid = "
                    + LOCK
                    + " AND database = (SELECT oid FROM pg_database WHERE datname ="
                    + " current_database())")) {
      return waiting.next();
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Releases the lock by ending the session, which lets the commits proceed. */
  @Override
  public void close() {
    try {
      connection.close();
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }
}
