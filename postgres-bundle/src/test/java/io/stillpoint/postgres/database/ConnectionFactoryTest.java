package io.stillpoint.postgres.database;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.fixtures.postgres.RestartableServer;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.FaultProxy;
import io.stillpoint.postgres.TestAddresses;
import io.stillpoint.postgres.TestTimeouts;
import io.stillpoint.support.config.SecretReference;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("ci")
class ConnectionFactoryTest {
  private final String database = TestServer.createDatabase();

  @AfterEach
  void drop() {
    TestServer.dropDatabase(database);
  }

  /**
   * Without synchronous commit, a PostgreSQL crash can lose an acknowledged write or a raised
   * epoch.
   */
  @ParameterizedTest
  @CsvSource({"off, on", "on, on", "remote_write, remote_write"})
  @Tag("DDB-12")
  void enforcesSynchronousCommit(String configured, String expected) throws SQLException {
    assertSessionSetting(
        "synchronous_commit",
        configured,
        expected,
        "[DDB-12/synchronous] commits wait for the disk and any configured standby");
  }

  /**
   * At a higher isolation level, a condition evaluated after a lock wait would see outdated data.
   */
  @ParameterizedTest
  @CsvSource({"repeatable read, read committed", "serializable, read committed"})
  @Tag("DDB-4")
  void enforcesReadCommitted(String configured, String expected) throws SQLException {
    assertSessionSetting(
        "default_transaction_isolation",
        configured,
        expected,
        "[DDB-4/isolation] each statement sees what was committed before it");
  }

  private void assertSessionSetting(
      String setting, String configured, String expected, String message) throws SQLException {
    TestServer.execute(
        database, "ALTER DATABASE " + database + " SET " + setting + " = '" + configured + "'");
    try (Connection session = open(TestAddresses.of(database));
        Statement statement = session.createStatement()) {
      assertEquals(expected, show(statement, setting), message);
      try (ResultSet row =
          statement.executeQuery("SELECT source FROM pg_settings WHERE name = '" + setting + "'")) {
        row.next();
        assertEquals(
            "session", row.getString(1), message + ", even if the server's default changes");
      }
    }
  }

  @Test
  @Tag("DDB-4")
  void keepsIsolationAfterConfigurationReload() throws Exception {
    try (RestartableServer server = RestartableServer.start(TestServer.folder());
        Connection session = open(TestAddresses.of(server.port(), "postgres"));
        Connection operator = server.connect("postgres");
        Statement change = operator.createStatement();
        Statement statement = session.createStatement()) {
      change.execute("ALTER SYSTEM SET default_transaction_isolation = 'repeatable read'");
      // A sentinel that shows when the session has reloaded its settings.
      change.execute("ALTER SYSTEM SET work_mem = '5MB'");
      change.execute("SELECT pg_reload_conf()");
      Deadline deadline = Deadline.after(TestTimeouts.standard());
      while (!show(statement, "work_mem").equals("5MB") && !deadline.hasPassed()) {
        Thread.onSpinWait();
      }
      assertEquals("5MB", show(statement, "work_mem"), "the session has reloaded its settings");
      assertEquals(
          "read committed",
          show(statement, "default_transaction_isolation"),
          "[DDB-4/reload] the session keeps its isolation level");
    }
  }

  /**
   * PostgreSQL on Windows rejects this setting. The proxy simulates that by substituting an invalid
   * value.
   */
  @Test
  void connectsWhenClientCheckIsUnsupported() throws SQLException {
    String setting = "client_connection_check_interval";
    Address address = TestAddresses.of(database);
    try (Connection session = open(address);
        Statement statement = session.createStatement()) {
      assertEquals("500ms", show(statement, setting), "the check is enabled where supported");
    }
    try (FaultProxy proxy = new FaultProxy()) {
      proxy.replace("500", "-50");
      try (Connection session = open(TestAddresses.of(proxy.port(), database));
          Statement statement = session.createStatement()) {
        assertEquals("0", show(statement, setting), "the login succeeds without the setting");
      }
    }
  }

  /** Two delays stand in for a cold JVM: the login is slow, although no single answer is late. */
  @Test
  @Tag("OPS-9")
  @Tag("slow")
  void allowsSlowFirstLogin() throws Exception {
    try (RestartableServer server = RestartableServer.start(TestServer.folder());
        Connection operator = server.connect("postgres");
        Statement change = operator.createStatement()) {
      change.execute("ALTER SYSTEM SET pre_auth_delay = 3");
      change.execute("ALTER SYSTEM SET post_auth_delay = 3");
      change.execute("SELECT pg_reload_conf()");
      Deadline deadline = Deadline.after(TestTimeouts.standard());
      while (!show(change, "pre_auth_delay").equals("3s") && !deadline.hasPassed()) {
        Thread.onSpinWait();
      }
      // With "prefer", PostgreSQL answers the request for TLS between the delays.
      Address address =
          new Address(
              "localhost",
              server.port(),
              "postgres",
              "postgres",
              SecretReference.NONE,
              "stillpoint",
              "prefer",
              "");
      try (Connection session = open(address);
          Statement statement = session.createStatement()) {
        assertEquals("3s", show(statement, "post_auth_delay"));
      }
    }
  }

  private static Connection open(Address address) throws SQLException {
    return new ConnectionFactory("test", address, new PrimaryMark(null, false)).open();
  }

  private static String show(Statement statement, String setting) throws SQLException {
    try (ResultSet row = statement.executeQuery("SHOW " + setting)) {
      row.next();
      return row.getString(1);
    }
  }

  /**
   * These timeouts would terminate a slow export. {@code transaction_timeout} exists from
   * PostgreSQL 17.
   */
  @Test
  @Tag("PG-4")
  void overridesIdleAndTransactionTimeouts() throws SQLException {
    String timeouts =
        " FROM pg_settings WHERE name IN ('idle_in_transaction_session_timeout',"
            + " 'idle_session_timeout', 'transaction_timeout')";
    TestServer.execute(
        database,
        "DO $$ DECLARE bound text; BEGIN FOR bound IN SELECT name"
            + timeouts
            + " LOOP EXECUTE format('ALTER DATABASE "
            + database
            + " SET %I = 2000', bound); END LOOP; END $$");
    try (Connection session = open(TestAddresses.of(database));
        Statement statement = session.createStatement();
        ResultSet row =
            statement.executeQuery(
                "SELECT string_agg(DISTINCT setting, ' ')" + timeouts + " AND setting <> '0'")) {
      row.next();
      assertEquals(
          "10000",
          row.getString(1),
          "[PG-4/lasting] the database's timeouts do not apply to the session");
    }
  }
}
