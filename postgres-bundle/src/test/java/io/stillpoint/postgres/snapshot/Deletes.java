package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.postgres.Patience;
import io.stillpoint.postgres.TestServer;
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
import java.util.function.Predicate;

/** Deletes of tables of an instance, and what is left of them. */
final class Deletes {
  private final Cities cities;

  Deletes(Cities cities) {
    this.cities = cities;
  }

  Optional<StoredTable> delete(StoredTable table) {
    return cities.storage().delete(table.id(), Cities.soon());
  }

  /** Waits until a table is gone; says how long that took. */
  Duration awaitGone(TableId table, Duration most, String promise) {
    long began = System.nanoTime();
    Deadline deadline = Deadline.after(most);
    while (cities.storage().describe(table, Cities.soon()).isPresent()) {
      if (deadline.hasPassed()) {
        throw new AssertionError(
            promise + "; seen: it is there after " + most + "; the poller: " + cities.poller());
      }
      Thread.onSpinWait();
    }
    return Duration.ofNanos(System.nanoTime() - began);
  }

  /** Waits until the poller says something of itself. */
  PollerState awaitPoller(Predicate<PollerState> wanted, String promise) {
    Deadline deadline = Cities.soon();
    PollerState state = cities.poller();
    while (!wanted.test(state)) {
      if (deadline.hasPassed()) {
        throw new AssertionError(promise + "; seen after " + Patience.usual() + ": " + state);
      }
      Thread.onSpinWait();
      state = cities.poller();
    }
    return state;
  }

  /** A session that has locked a relation in its transaction; the caller closes it. */
  Connection holding(String relation, String mode) throws SQLException {
    Connection connection = TestServer.connect(cities.database);
    try (Statement statement = connection.createStatement()) {
      connection.setAutoCommit(false);
      statement.execute("LOCK TABLE " + relation + " IN " + mode + " MODE");
      return connection;
    } catch (SQLException e) {
      connection.close();
      throw e;
    }
  }

  /** A number that a statement of the superuser's answers, where the data is. */
  long count(String sql) throws SQLException {
    return count(cities.database, sql);
  }

  /** The same where definitions are. */
  long countInCatalog(String sql) throws SQLException {
    return count(cities.catalog, sql);
  }

  private static long count(String database, String sql) throws SQLException {
    try (Connection connection = TestServer.connect(database);
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      rows.next();
      return rows.getLong(1);
    }
  }

  /** What a statement of the superuser's answers, as texts. */
  List<List<String>> rows(String sql) throws SQLException {
    try (Connection connection = TestServer.connect(cities.database);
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

  /** The process that serves a session. */
  long pid(Connection connection) throws SQLException {
    return connection.unwrap(org.postgresql.PGConnection.class).getBackendPID();
  }

  /** Relations of tables, tables, and relations to drop: nothing may be left. */
  void requireNothingLeft() throws SQLException {
    assertEquals(
        0,
        count(
            "SELECT count(*) FROM pg_tables WHERE schemaname = 'stillpoint'"
                + " AND tablename LIKE 't\\_%'"),
        "[DROP-3/no-orphan] no relation is without its table");
    assertEquals(
        0, countInCatalog("SELECT count(*) FROM stillpoint.tables"), "tables that stay DELETING");
    String reclaim = "SELECT count(*) FROM stillpoint.reclaim";
    assertEquals(0, count(reclaim), "still to be dropped");
    assertEquals(0, countInCatalog(reclaim), "deletions that do not end");
    assertEquals(0, countInCatalog("SELECT count(*) FROM stillpoint.pending"), "pending changes");
  }

  static long millisSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
  }
}
