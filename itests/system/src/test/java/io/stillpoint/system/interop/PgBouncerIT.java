package io.stillpoint.system.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.fixtures.postgres.Ports;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.RunningInstance;
import io.stillpoint.postgres.TestAddresses;
import io.stillpoint.system.FelixServer;
import io.stillpoint.system.PostgresServers;
import io.stillpoint.system.SharedServer;
import io.stillpoint.system.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.DescribeTableRequest;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;

/** Runs the PostgreSQL backend behind a real PgBouncer. */
@Tag("interop")
class PgBouncerIT {
  private static final String TABLE = "pooled";

  @TempDir Path folder;
  private final String database = TestServer.createDatabase();
  private Process pgbouncer;

  @AfterEach
  void stop() {
    if (pgbouncer != null) {
      pgbouncer.destroyForcibly();
    }
    TestServer.dropDatabase(database);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "ignore_startup_parameters = search_path,options"})
  void servesRequestsInSessionMode(String settings) throws Exception {
    int port = startPgBouncer(settings);
    try (FelixServer server =
            FelixServer.start(
                folder.resolve("server"), "pg", PostgresServers.homeConfig(port, database));
        DynamoDbClient client = SharedServer.client(server.endpoint())) {
      client.createTable(table ->
          table
              .tableName(TABLE)
              .billingMode("PAY_PER_REQUEST")
              .keySchema(KeySchemaElement.builder().attributeName("pk").keyType("HASH").build())
              .attributeDefinitions(
                  AttributeDefinition.builder().attributeName("pk").attributeType("S").build()));
      client
          .waiter()
          .waitUntilTableExists(
              DescribeTableRequest.builder().tableName(TABLE).build(), Waits.fastPolling());

      IntStream.range(0, 50)
          .parallel()
          .forEach(i ->
              client.transactWriteItems(
                  request -> request.transactItems(put("a" + i), put("b" + i))));

      assertEquals(100, client.scan(scan -> scan.tableName(TABLE)).count());
      assertEquals("stillpoint", schemasWithTables());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "pool_mode = transaction",
        "pool_mode = transaction\nserver_round_robin = 1\nmin_pool_size = 3",
        "pool_mode = statement"
      })
  void rejectsSharedSessionsBeforeAnyWrite(String settings) throws Exception {
    int port = startPgBouncer(settings);
    try (RunningInstance instance = RunningInstance.start(TestAddresses.of(port, database))) {
      String reason = instance.await(InstanceStatus.FAILED);

      assertTrue(reason.contains("pool_mode=session"), reason);
      assertEquals("", schemasWithTables());
    }
  }

  private static TransactWriteItem put(String key) {
    return TransactWriteItem.builder()
        .put(put -> put.tableName(TABLE).item(Map.of("pk", AttributeValue.fromS(key))))
        .build();
  }

  private String schemasWithTables() throws SQLException {
    try (Connection connection = TestServer.connect(database);
        Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery(
                "SELECT coalesce(string_agg(DISTINCT schemaname, ','), '') FROM pg_stat_user_tables")) {
      row.next();
      return row.getString(1);
    }
  }

  /** Starts PgBouncer with default settings apart from those given, and returns its port. */
  private int startPgBouncer(String settings) throws IOException {
    int port = Ports.free();
    // PgBouncer refuses to run as root.
    String user = System.getProperty("user.name").equals("root") ? "user = nobody" : "";
    Path config =
        Files.writeString(
            folder.resolve("pgbouncer.ini"),
            """
            [databases]
            * = host=127.0.0.1 port=%d user=postgres
            [pgbouncer]
            listen_addr = 127.0.0.1
            listen_port = %d
            unix_socket_dir =
            auth_type = any
            %s
            %s
            """
                .formatted(TestServer.port(), port, user, settings));
    pgbouncer =
        new ProcessBuilder(Programs.require("pgbouncer", "pgbouncer").toString(), config.toString())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("pgbouncer.log").toFile())
            .start();
    return port;
  }
}
