package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.TestTimeouts;
import io.stillpoint.support.drop.PollerState;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** Deletes tables of a {@link TableFixture}, blocks their drops and checks what remains. */
final class DropFixture {
  private final TableFixture fixture;

  DropFixture(TableFixture fixture) {
    this.fixture = fixture;
  }

  Optional<StoredTable> delete(StoredTable table) {
    return fixture.storage().delete(table.id(), TableFixture.defaultDeadline());
  }

  /** Waits until a table no longer exists and returns the time taken. */
  Duration awaitDeleted(TableId table, Duration timeout, String message) {
    long startNanos = System.nanoTime();
    Deadline deadline = Deadline.after(timeout);
    while (fixture.storage().describe(table, TableFixture.defaultDeadline()).isPresent()) {
      if (deadline.hasPassed()) {
        throw new AssertionError(
            message
                + "; seen: the table still exists after "
                + timeout
                + "; poller state: "
                + fixture.pollerState());
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
    }
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }

  /** Waits until the poller's state satisfies the condition. */
  PollerState awaitPoller(Predicate<PollerState> condition, String message) {
    Deadline deadline = TableFixture.defaultDeadline();
    PollerState state = fixture.pollerState();
    while (!condition.test(state)) {
      if (deadline.hasPassed()) {
        throw new AssertionError(
            message + "; seen after " + TestTimeouts.standard() + ": " + state);
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
      state = fixture.pollerState();
    }
    return state;
  }

  /** Opens a transaction that locks a relation. The caller must close the connection. */
  Connection lockRelation(String relation, String mode) throws SQLException {
    Connection connection = TestServer.connect(fixture.database);
    try (Statement statement = connection.createStatement()) {
      connection.setAutoCommit(false);
      statement.execute("LOCK TABLE " + relation + " IN " + mode + " MODE");
      return connection;
    } catch (SQLException e) {
      connection.close();
      throw e;
    }
  }

  /** Runs a query for one number on the data database, as the superuser. */
  long count(String sql) throws SQLException {
    return count(fixture.database, sql);
  }

  /** Runs a query for one number on the catalog database, as the superuser. */
  long countInCatalog(String sql) throws SQLException {
    return count(fixture.catalog, sql);
  }

  private static long count(String database, String sql) throws SQLException {
    try (Connection connection = TestServer.connect(database);
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      rows.next();
      return rows.getLong(1);
    }
  }

  /** Runs a query on the data database and returns all values as strings. */
  List<List<String>> rows(String sql) throws SQLException {
    try (Connection connection = TestServer.connect(fixture.database);
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      List<List<String>> all = new ArrayList<>();
      while (rows.next()) {
        List<String> row = new ArrayList<>();
        for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
          row.add(rows.getString(i));
        }
        all.add(row);
      }
      return all;
    }
  }

  /** Returns the ID of the PostgreSQL process behind a connection. */
  long pid(Connection connection) throws SQLException {
    return connection.unwrap(org.postgresql.PGConnection.class).getBackendPID();
  }

  /** Asserts that no relation, catalog row, pending drop or pending definition remains. */
  void assertNothingLeft() throws SQLException {
    assertEquals(
        0,
        count(
            "SELECT count(*) FROM pg_tables WHERE schemaname = 'stillpoint'"
                + " AND tablename LIKE 't\\_%'"),
        "[DROP-3/no-orphan] no relation outlives its table");
    assertEquals(
        0, countInCatalog("SELECT count(*) FROM stillpoint.tables"), "remaining catalog rows");
    String reclaim = "SELECT count(*) FROM stillpoint.reclaim";
    assertEquals(0, count(reclaim), "pending drops in the data database");
    assertEquals(0, countInCatalog(reclaim), "pending drops in the catalog database");
    assertEquals(0, countInCatalog("SELECT count(*) FROM stillpoint.pending"), "pending changes");
  }

  static long millisSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
  }

  /** Limits a duration in a soak or a run of selected mutants. Tag the test {@code speed}. */
  static void assertFasterThan(long limitMillis, long startNanos, String message) {
    long millis = millisSince(startNanos);
    if (Boolean.getBoolean("stillpoint.speed")
        || System.getProperty("stillpoint.mutants") != null) {
      assertTrue(millis < limitMillis, message + "; seen: " + millis + " ms");
    }
  }
}
