package io.stillpoint.postgres.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.postgres.TestServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What an instance makes of the database that it is given. */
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

  private DatabaseException refusal(Address address) {
    return assertThrows(DatabaseException.class, () -> Database.open("test", address, 2).close());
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

  private int versions(String schema) throws SQLException {
    try (Connection connection = TestServer.connect(name);
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT count(*) FROM " + schema + ".migrations")) {
      rows.next();
      return rows.getInt(1);
    }
  }

  @Test
  void serversThatStartTogetherBringTheSchemaUpOnce() throws Exception {
    ExecutorService pool = Executors.newFixedThreadPool(4);
    try {
      List<Future<?>> opened = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        opened.add(
            pool.submit(
                () -> {
                  Database.open("test", TestServer.address(name), 2).close();
                  return null;
                }));
      }
      for (Future<?> one : opened) {
        one.get(30, TimeUnit.SECONDS);
      }
    } finally {
      pool.shutdownNow();
    }
    assertEquals(Migrations.latestVersion(), versions("stillpoint"));
  }

  @Test
  void aDatabaseServesSeveralInstancesInSchemasOfTheirOwn() throws Exception {
    Address address = TestServer.address(name);
    Database.open("one", address, 2).close();
    Database.open("two", with(address, name, "postgres", "other"), 2).close();
    assertEquals(Migrations.latestVersion(), versions("other"));
  }

  @Test
  void aNewerFormatIsRefusedByName() throws Exception {
    Database.open("test", TestServer.address(name), 2).close();
    TestServer.execute(
        name,
        "INSERT INTO stillpoint.migrations VALUES ("
            + (Migrations.latestVersion() + 1)
            + ", now())");
    DatabaseException refusal = refusal(TestServer.address(name));
    assertFalse(refusal.isUnavailable());
    assertTrue(
        refusal.getMessage().contains("has format " + (Migrations.latestVersion() + 1)),
        refusal.getMessage());
  }

  @Test
  void aSchemaOfSomebodyElseIsRefused() {
    TestServer.execute(name, "CREATE SCHEMA stillpoint CREATE TABLE theirs (n integer)");
    DatabaseException refusal = refusal(TestServer.address(name));
    assertFalse(refusal.isUnavailable());
    assertTrue(refusal.getMessage().contains("name another schema"), refusal.getMessage());
  }

  @Test
  void whatCannotBeReachedIsSaid() {
    Address address = TestServer.address(name);
    DatabaseException missing = refusal(with(address, "nowhere", "postgres", "stillpoint"));
    assertFalse(missing.isUnavailable());
    assertTrue(missing.getMessage().contains("no database 'nowhere'"), missing.getMessage());
    DatabaseException unknown = refusal(with(address, name, "nobody", "stillpoint"));
    assertFalse(unknown.isUnavailable());
    assertTrue(unknown.getMessage().contains("Role 'nobody' cannot log in"), unknown.getMessage());
  }

  @Test
  void aDatabaseOfAnotherEncodingIsRefused() {
    String latin = name + "latin";
    TestServer.execute(
        "postgres",
        "CREATE DATABASE " + latin + " ENCODING 'LATIN1' LOCALE 'C' TEMPLATE template0");
    try {
      DatabaseException refusal = refusal(TestServer.address(latin));
      assertTrue(refusal.getMessage().contains("encoded in LATIN1"), refusal.getMessage());
    } finally {
      TestServer.dropDatabase(latin);
    }
  }
}
