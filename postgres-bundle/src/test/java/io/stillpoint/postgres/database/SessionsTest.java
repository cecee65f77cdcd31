package io.stillpoint.postgres.database;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.postgres.OwnServer;
import io.stillpoint.postgres.Patience;
import io.stillpoint.postgres.TestServer;
import io.stillpoint.postgres.Wire;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionsTest {
  private final String database = TestServer.createDatabase();

  @AfterEach
  void drop() {
    TestServer.dropDatabase(database);
  }

  /** An epoch that was raised with it off was lost when the server's process was killed. */
  @ParameterizedTest
  @CsvSource({"off, on", "on, on", "remote_write, remote_write"})
  @Tag("DDB-12")
  void everySessionWaitsForTheDisk(String configured, String used) throws SQLException {
    requireUsed(
        "synchronous_commit",
        configured,
        used,
        "[DDB-12/synchronous] what is committed is on the disk, or where else it must be");
  }

  /** A condition was judged by what a lock's last holder had replaced. */
  @ParameterizedTest
  @CsvSource({"repeatable read, read committed", "serializable, read committed"})
  @Tag("DDB-4")
  void everySessionSeesWhatALocksLastHolderLeft(String configured, String used)
      throws SQLException {
    requireUsed(
        "default_transaction_isolation",
        configured,
        used,
        "[DDB-4/isolation] each statement sees what was committed before it");
  }

  private void requireUsed(String setting, String configured, String used, String promise)
      throws SQLException {
    TestServer.execute(
        database, "ALTER DATABASE " + database + " SET " + setting + " = '" + configured + "'");
    try (Connection session = new ConnectionFactory("test", TestServer.address(database)).open();
        Statement statement = session.createStatement()) {
      assertEquals(used, show(statement, setting), promise);
      try (ResultSet row =
          statement.executeQuery("SELECT source FROM pg_settings WHERE name = '" + setting + "'")) {
        row.next();
        assertEquals("session", row.getString(1), promise + ", also when the server's changes");
      }
    }
  }

  @Test
  @Tag("DDB-4")
  void aSessionKeepsWhatItBeganWith() throws Exception {
    try (OwnServer server = OwnServer.start(TestServer.folder());
        Connection session = new ConnectionFactory("test", server.address("postgres")).open();
        Connection operator = server.connect("postgres");
        Statement change = operator.createStatement();
        Statement statement = session.createStatement()) {
      change.execute("ALTER SYSTEM SET default_transaction_isolation = 'repeatable read'");
      // The last of them tells when the session has read them.
      change.execute("ALTER SYSTEM SET work_mem = '5MB'");
      change.execute("SELECT pg_reload_conf()");
      Deadline deadline = Deadline.after(Patience.usual());
      while (!show(statement, "work_mem").equals("5MB") && !deadline.hasPassed()) {
        Thread.onSpinWait();
      }
      assertEquals("5MB", show(statement, "work_mem"), "the session has read the settings again");
      assertEquals(
          "read committed",
          show(statement, "default_transaction_isolation"),
          "[DDB-4/reload] it goes on so");
    }
  }

  /** As one on Windows cannot: the setting's value is refused there, as is another one here. */
  @Test
  void aServerThatCannotWatchItsClientsIsUsedAllTheSame() throws SQLException {
    String setting = "client_connection_check_interval";
    Address address = TestServer.address(database);
    try (Connection session = new ConnectionFactory("test", address).open();
        Statement statement = session.createStatement()) {
      assertEquals("500ms", show(statement, setting), "it watches them where it can");
    }
    try (Wire wire = new Wire()) {
      wire.replace("500", "-50");
      try (Connection session =
              new ConnectionFactory("test", TestServer.address(wire.port(), database)).open();
          Statement statement = session.createStatement()) {
        assertEquals("0", show(statement, setting), "the value was refused, and the login was not");
      }
    }
  }

  private static String show(Statement statement, String setting) throws SQLException {
    try (ResultSet row = statement.executeQuery("SHOW " + setting)) {
      row.next();
      return row.getString(1);
    }
  }

  /** An export that reads slowly was ended by the first of them; the last came with version 17. */
  @Test
  @Tag("PG-4")
  void noBoundOfTheDatabasesEndsWhatTakesLong() throws SQLException {
    String bounds =
        " FROM pg_settings WHERE name IN ('idle_in_transaction_session_timeout',"
            + " 'idle_session_timeout', 'transaction_timeout')";
    TestServer.execute(
        database,
        "DO $$ DECLARE bound text; BEGIN FOR bound IN SELECT name"
            + bounds
            + " LOOP EXECUTE format('ALTER DATABASE "
            + database
            + " SET %I = 2000', bound); END LOOP; END $$");
    try (Connection session = new ConnectionFactory("test", TestServer.address(database)).open();
        Statement statement = session.createStatement();
        ResultSet row =
            statement.executeQuery("SELECT string_agg(DISTINCT setting, ' ')" + bounds)) {
      row.next();
      assertEquals("0", row.getString(1), "[PG-4/lasting] a session lasts as long as it is needed");
    }
  }
}
