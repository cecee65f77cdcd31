package io.stillpoint.system;

import static io.stillpoint.system.TestTable.key;
import static io.stillpoint.system.TestTable.n;
import static io.stillpoint.system.TestTable.s;
import static io.stillpoint.system.TestTable.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.fixtures.postgres.TestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.DescribeTableRequest;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;

/** Tests PostgreSQL tables across server restarts, bundle restarts and terminated sessions. */
@Tag("DDB-12")
class PostgresRestartIT {
  /** One for items and one for auxiliary spaces. */
  private static final int RELATIONS_PER_TABLE = 2;

  /** The stamps, and the probe table with its index. */
  private static final int HIDDEN_RELATIONS = 2 * RELATIONS_PER_TABLE + 1;

  private final String database = TestServer.createDatabase();
  private final Map<String, AttributeValue> item = with(key("a"), "n", n(1));

  @AfterEach
  void dropDatabase() {
    TestServer.dropDatabase(database);
  }

  private long countRelations() throws SQLException {
    try (Connection connection = TestServer.connect(database);
        Statement statement = connection.createStatement();
        ResultSet rows =
            statement.executeQuery(
                "SELECT count(*) FROM pg_tables WHERE schemaname = 'stillpoint'"
                    + " AND tablename LIKE 't\\_%'")) {
      rows.next();
      return rows.getLong(1);
    }
  }

  @Test
  void itemsSurviveServerRestart(@TempDir Path data) throws Exception {
    try (FelixServer server = PostgresServers.start(data, database);
        DynamoDbClient client = SharedServer.client(server.endpoint())) {
      TestTable table = TestTable.withHashKey(client, "Kept");
      table.put(item);
      assertEquals(HIDDEN_RELATIONS + RELATIONS_PER_TABLE, countRelations());
    }
    try (FelixServer server = PostgresServers.start(data, database);
        DynamoDbClient client = SharedServer.client(server.endpoint())) {
      TestTable table = new TestTable(client, "Kept");
      assertEquals(item, table.get(key("a")));
      client.deleteTable(d -> d.tableName("Kept"));
      client
          .waiter()
          .waitUntilTableNotExists(
              DescribeTableRequest.builder().tableName("Kept").build(), Waits.fastPolling());
      assertThrows(
          ResourceNotFoundException.class, () -> client.describeTable(d -> d.tableName("Kept")));
      assertEquals(HIDDEN_RELATIONS, countRelations(), "only the hidden tables are left");
    }
  }

  @Test
  @Tag("slow")
  void servesRequestsAfterAllSessionsAreTerminated(@TempDir Path data) {
    try (FelixServer server = PostgresServers.start(data, database);
        DynamoDbClient client = SharedServer.client(server.endpoint())) {
      TestTable table = TestTable.withHashKey(client, "Cut");
      table.put(item);
      TestServer.execute(
          "postgres",
          "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '"
              + database
              + "'");
      assertEquals(item, table.get(key("a")));
      table.put(with(key("b"), "s", s("after")));
      assertEquals(2, table.scan().size());
    }
  }

  /** The second server starts with an empty data folder, as it would on another machine. */
  @Test
  void postgresHomeNeedsNoLocalData(@TempDir Path first, @TempDir Path second) {
    try (FelixServer server = PostgresServers.startWithPostgresHome(first, database);
        DynamoDbClient client = SharedServer.client(server.endpoint())) {
      TestTable.withHashKey(client, "Moved").put(item);
    }
    try (FelixServer server = PostgresServers.startWithPostgresHome(second, database);
        DynamoDbClient client = SharedServer.client(server.endpoint())) {
      assertEquals(List.of("Moved"), client.listTables().tableNames());
      TestTable table = new TestTable(client, "Moved");
      assertEquals(item, table.get(key("a")));
      table.put(with(key("b"), "s", s("more")));
      assertEquals(2, table.scan().size());
    }
  }

  /** Follows the procedure in docs/backends/postgres.md. */
  @Test
  void becomesHomeInstanceOfRunningServer(@TempDir Path data) throws Exception {
    String path = "path=" + data.resolve("data/local.db");
    try (FelixServer server = FelixServer.start(data, path);
        DynamoDbClient client = SharedServer.client(server.endpoint())) {
      Path etc = data.resolve("etc");
      Files.write(
          etc.resolve("io.stillpoint.postgres-pg.cfg"), PostgresServers.instanceConfig(database));
      server.awaitServing("pg");
      Files.write(etc.resolve("stillpoint.cfg"), List.of("home=pg", "endpoint=changed:1"));
      Waits.until(
          "the server has applied the new settings",
          () -> client.describeEndpoints().endpoints().get(0).address().equals("changed:1"));
      TestTable.withHashKey(client, "First").put(item);
    }
    try (FelixServer server = FelixServer.start(data, "pg", Map.of());
        DynamoDbClient client = SharedServer.client(server.endpoint())) {
      assertEquals(item, new TestTable(client, "First").get(key("a")));
      server.awaitServing("local");
    }
  }

  /**
   * Password authentication needs the driver's cryptography packages to resolve inside the bundle.
   */
  @Test
  @Tag("OPS-5")
  @Tag("slow")
  void authenticatesWithPasswordFile(@TempDir Path data) throws Exception {
    TestServer.createRole("asked", "correct horse");
    Path file = Files.writeString(data.resolve("password"), "correct horse\n");
    List<String> lines =
        Stream.concat(
                PostgresServers.instanceConfig(database).stream()
                    .filter(line -> !line.startsWith("user=")),
                Stream.of("user=asked", "password=file:" + file))
            .toList();
    try (FelixServer server =
            FelixServer.start(
                data,
                "pg",
                Map.of(
                    "io.stillpoint.postgres-pg.cfg", lines, "stillpoint.cfg", List.of("home=pg")));
        DynamoDbClient client = SharedServer.client(server.endpoint())) {
      TestTable table = TestTable.withHashKey(client, "Locked");
      table.put(item);
      assertEquals(item, table.get(key("a")));
    }
  }

  /** While the bundle is stopped, its tables return 503 and it holds no database sessions. */
  @Test
  @Tag("RT-4")
  @Tag("slow")
  void restartsBundleInRunningServer(@TempDir Path data) throws Exception {
    try (FelixServer server = PostgresServers.start(data, database);
        DynamoDbClient client = SharedServer.client(server.endpoint())) {
      TestTable table = TestTable.withHashKey(client, "Stopped");
      table.put(item);
      Bundle bundle =
          Arrays.stream(server.context().getBundles())
              .filter(one -> "io.stillpoint.postgres".equals(one.getSymbolicName()))
              .findFirst()
              .orElseThrow();
      for (int i = 0; i < 3; i++) {
        bundle.stop();
        DynamoDbException unavailable =
            assertThrows(DynamoDbException.class, () -> table.get(key("a")));
        assertEquals(503, unavailable.statusCode(), unavailable::toString);
        Waits.until("the bundle's sessions have closed", () -> countSessions() == 0);
        bundle.start();
        server.awaitServing("pg");
        assertEquals(item, table.get(key("a")));
      }
    }
  }

  private long countSessions() {
    try (Connection connection = TestServer.connect("postgres");
        Statement statement = connection.createStatement();
        ResultSet rows =
            statement.executeQuery(
                "SELECT count(*) FROM pg_stat_activity WHERE datname = '" + database + "'")) {
      rows.next();
      return rows.getLong(1);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }
}
