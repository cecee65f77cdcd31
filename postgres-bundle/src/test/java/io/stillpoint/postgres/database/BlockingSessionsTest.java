package io.stillpoint.postgres.database;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.LockWaits;
import io.stillpoint.postgres.TestAddresses;
import io.stillpoint.support.concurrent.Wait;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/** Tests the warnings about locks, each time with a pool whose only connection waits. */
@Tag("HA-3")
@Tag("ci")
class BlockingSessionsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final String name = TestServer.createDatabase();
  private final ExecutorService threads = Executors.newCachedThreadPool();

  @AfterEach
  void stop() {
    TestServer.dropDatabase(name);
    threads.shutdownNow();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "LOCK stillpoint.meta",
        "INSERT INTO stillpoint.meta VALUES ('a', '')",
        "SELECT pg_advisory_xact_lock(1)"
      })
  void namesHolderUntilItsTransactionEnds(String lock) throws Exception {
    try (Database database = open(TestAddresses.of(name));
        Connection holder = begin(lock + " /* hunter2 */")) {
      startWrite(database);
      String warning = awaitWarnings(database, 1);
      assertTrue(
          warning.matches(
              ".*pid "
                  + pid(holder)
                  + " .user postgres, application report, from .*, idle in transaction, in its transaction for \\d+ s.*"),
          warning);
      assertFalse(warning.contains("hunter2"), warning);
      holder.rollback();
      awaitWarnings(database, 0);
    }
  }

  @Test
  void namesReaderBehindWaitingMaintenanceToUnprivilegedRole() throws Exception {
    try (Database database = open(TestAddresses.unprivileged(name));
        Connection reader = begin("TABLE stillpoint.meta")) {
      var vacuum = threads.submit(() -> TestServer.execute(name, "VACUUM FULL stillpoint.meta"));
      LockWaits.await(name, "relation", 1, vacuum, "the vacuum waits");
      startWrite(database);
      String warnings = awaitWarnings(database, 2);
      assertTrue(warnings.contains(pid(reader) + " (user postgres, application report)"), warnings);
      assertTrue(warnings.contains("itself waiting"), warnings);
      assertTrue(warnings.contains("GRANT pg_read_all_stats TO plain"), warnings);
    }
  }

  private static Database open(Address address) throws DatabaseException {
    return TestDatabases.open(address, 1);
  }

  private Connection begin(String sql) throws SQLException {
    Connection connection = TestServer.connect(name);
    connection.setClientInfo("ApplicationName", "report");
    connection.setAutoCommit(false);
    connection.createStatement().execute(sql);
    return connection;
  }

  private static int pid(Connection connection) throws SQLException {
    return connection.unwrap(PGConnection.class).getBackendPID();
  }

  private void startWrite(Database database) {
    threads.submit(() ->
        database.writeVoid(
            session ->
                session.execute("INSERT INTO meta SELECT 'a', '' FROM pg_advisory_xact_lock(1)"),
            Deadline.after(TIMEOUT)));
  }

  private static String awaitWarnings(Database database, int sessions) {
    assertTrue(
        Wait.until(
            Deadline.after(TIMEOUT),
            Duration.ofMillis(200),
            () -> database.checkOutage() == null && database.blockingSessions() == sessions),
        () -> database.warnings().toString());
    return String.join(" ", database.warnings());
  }
}
