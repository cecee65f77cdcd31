package io.stillpoint.postgres.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.TestAddresses;
import io.stillpoint.postgres.TestTimeouts;
import io.stillpoint.postgres.database.Migrations.Migration;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests schema creation and the rejection of unusable databases. */
@Tag("COORD-6")
class MigrationsTest {
  private String name;

  @BeforeEach
  void createDatabase() {
    name = TestServer.createDatabase();
  }

  @AfterEach
  void dropDatabase() {
    TestServer.dropDatabase(name);
  }

  private DatabaseException openFailure(Address address) {
    return assertThrows(DatabaseException.class, () -> TestDatabases.open(address, 2).close());
  }

  private static Address with(Address address, String database, String user, String schema) {
    return new Address(
        address.host(),
        address.port(),
        database,
        user,
        address.password(),
        schema,
        address.sslMode(),
        address.sslRootCertificate());
  }

  private int version(String schema) throws SQLException {
    try (Connection connection = TestServer.connect(name);
        Statement statement = connection.createStatement();
        ResultSet rows =
            statement.executeQuery("SELECT max(version) FROM " + schema + ".migrations")) {
      rows.next();
      return rows.getInt(1);
    }
  }

  @Test
  void migratesOnceWhenServersStartTogether() throws Exception {
    ExecutorService pool = Executors.newFixedThreadPool(4);
    try {
      List<Future<?>> opened = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        opened.add(
            pool.submit(() -> {
              TestDatabases.open(TestAddresses.of(name), 2).close();
              return null;
            }));
      }
      for (Future<?> future : opened) {
        future.get(30, TimeUnit.SECONDS);
      }
    } finally {
      pool.shutdownNow();
    }
    assertEquals(Migrations.latestVersion(), version("stillpoint"));
  }

  @Test
  void supportsSeveralInstancesInSeparateSchemas() throws Exception {
    Address address = TestAddresses.of(name);
    TestDatabases.open(address, 2).close();
    TestDatabases.open(with(address, name, "postgres", "other"), 2).close();
    assertEquals(Migrations.latestVersion(), version("other"));
  }

  @Test
  @Tag("RT-12")
  @Tag("RT-14")
  void appliesOnlyTheMissingMigrationAndOnlyWithConsent() throws Exception {
    Migration create = new Migration(10, List.of("CREATE TABLE a AS SELECT 1 AS n"));
    Migration change = new Migration(11, List.of("UPDATE a SET n = n + 1"));
    try (Connection connection = TestServer.connect(name)) {
      connection.setSchema("stillpoint");
      Address address = TestAddresses.of(name);
      List<Migration> both = List.of(create, change);
      Migrations.apply(connection, address, List.of(create), TestDatabases.NO_UPGRADE);
      assertThrows(
          DatabaseException.class,
          () -> Migrations.apply(connection, address, both, TestDatabases.NO_UPGRADE));
      assertEquals(10, version("stillpoint"));
      Migrations.apply(connection, address, both, (stored, target) -> Optional.empty());
      Migrations.apply(connection, address, both, TestDatabases.NO_UPGRADE);
      assertEquals("2", Sql.queryText(connection, "SELECT n FROM a"));
    }
    assertEquals(11, version("stillpoint"));
  }

  @Test
  @Tag("RT-14")
  void createsTheLatestSchemaWithoutConsent() throws Exception {
    List<Migration> both = List.of(new Migration(10, List.of()), new Migration(11, List.of()));
    try (Connection connection = TestServer.connect(name)) {
      connection.setSchema("stillpoint");
      Migrations.apply(connection, TestAddresses.of(name), both, TestDatabases.NO_UPGRADE);
    }
    assertEquals(11, version("stillpoint"));
  }

  /** A paused server loses its membership long before its pooled sessions end. */
  @Test
  @Tag("RT-14")
  void refusesConfirmedUpgradeWhileOlderServerHasAnySession() throws Exception {
    int current = Migrations.latestVersion();
    try (Database older = TestDatabases.open(TestAddresses.of(name), 1)) {
      write(older);
      TestServer.execute(
          name, "SELECT pg_terminate_backend(pid, 20000)" + MembershipLock.FROM_LOCKS);

      DatabaseException refusal = assertThrows(DatabaseException.class, this::upgrade);

      assertTrue(refusal.isUnavailable());
      assertTrue(refusal.getMessage().contains("older servers still use"), refusal.getMessage());
      assertEquals(current, version("stillpoint"));
      write(older);
    }
  }

  /** The older server runs no health check here, so only its pool can notice the new schema. */
  @Test
  @Tag("RT-12")
  @Tag("RT-14")
  void serverThatWasCutOffCannotWriteToAnotherSchemaVersion() throws Exception {
    try (Database older = TestDatabases.open(TestAddresses.of(name), 1)) {
      write(older);
      TestServer.execute(
          name,
          "SELECT pg_terminate_backend(pid, 20000) FROM pg_stat_activity"
              + " WHERE datname = current_database() AND pid <> pg_backend_pid()");
      upgrade();

      assertThrows(TransientException.class, () -> write(older));
    }
  }

  private void upgrade() throws SQLException, DatabaseException {
    int current = Migrations.latestVersion();
    List<Migration> next =
        List.of(new Migration(current, List.of()), new Migration(current + 1, List.of()));
    try (Connection connection = TestServer.connect(name)) {
      connection.setSchema("stillpoint");
      Migrations.apply(
          connection, TestAddresses.of(name), next, (stored, target) -> Optional.empty());
    }
  }

  private static void write(Database database) {
    database.writeVoid(
        session -> session.execute("DELETE FROM pending"), Deadline.after(TestTimeouts.standard()));
  }

  @Test
  void rejectsNewerSchemaVersion() throws Exception {
    TestDatabases.open(TestAddresses.of(name), 2).close();
    TestServer.execute(
        name,
        "INSERT INTO stillpoint.migrations VALUES ("
            + (Migrations.latestVersion() + 1)
            + ", now())");
    DatabaseException failure = openFailure(TestAddresses.of(name));
    assertFalse(failure.isUnavailable());
    assertTrue(
        failure.getMessage().contains("has format " + (Migrations.latestVersion() + 1)),
        failure.getMessage());
  }

  @Test
  void rejectsSchemaOfAnotherApplication() {
    TestServer.execute(name, "CREATE SCHEMA stillpoint CREATE TABLE theirs (n integer)");
    DatabaseException failure = openFailure(TestAddresses.of(name));
    assertFalse(failure.isUnavailable());
    assertTrue(failure.getMessage().contains("configure another schema"), failure.getMessage());
  }

  @Test
  void reportsMissingDatabaseAndUnknownRole() {
    Address address = TestAddresses.of(name);
    DatabaseException missing = openFailure(with(address, "nowhere", "postgres", "stillpoint"));
    assertFalse(missing.isUnavailable());
    assertTrue(missing.getMessage().contains("no database 'nowhere'"), missing.getMessage());
    DatabaseException unknown = openFailure(with(address, name, "nobody", "stillpoint"));
    assertFalse(unknown.isUnavailable());
    assertTrue(unknown.getMessage().contains("Role 'nobody' cannot log in"), unknown.getMessage());
  }

  @Test
  void rejectsNonUtf8Database() {
    String latin = name + "latin";
    TestServer.execute(
        "postgres",
        "CREATE DATABASE " + latin + " ENCODING 'LATIN1' LOCALE 'C' TEMPLATE template0");
    try {
      DatabaseException failure = openFailure(TestAddresses.of(latin));
      assertTrue(failure.getMessage().contains("encoded in LATIN1"), failure.getMessage());
    } finally {
      TestServer.dropDatabase(latin);
    }
  }
}
