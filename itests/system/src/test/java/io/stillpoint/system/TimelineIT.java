package io.stillpoint.system;

import static io.stillpoint.system.TestTable.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.mongodb.client.MongoDatabase;
import io.stillpoint.fixtures.mongodb.MongoTestServer;
import io.stillpoint.fixtures.postgres.TestServer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.CreateGlobalSecondaryIndexAction;
import software.amazon.awssdk.services.dynamodb.model.DescribeTableRequest;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndexUpdate;
import software.amazon.awssdk.services.dynamodb.model.IndexStatus;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;

/**
 * Points servers at dumps and at wrong databases. Their home is on PostgreSQL, and their tables are
 * on the instance {@code extra}.
 */
@Tag("OPS-17")
class TimelineIT {
  @TempDir Path folder;

  private final String home = TestServer.createDatabase();
  private final List<Runnable> cleanup =
      new ArrayList<>(List.of(() -> TestServer.dropDatabase(home)));

  /** Creates and copies the databases of one backend. No server may be using a copy's source. */
  enum Backend {
    POSTGRES {
      @Override
      String create() {
        return TestServer.createDatabase();
      }

      @Override
      void copy(String from, String to) {
        drop(to);
        TestServer.endSessions(from);
        TestServer.execute("postgres", "CREATE DATABASE " + to + " TEMPLATE " + from);
      }

      @Override
      void drop(String database) {
        TestServer.dropDatabase(database);
      }

      @Override
      Map<String, List<String>> config(String database) {
        List<String> lines = new ArrayList<>(PostgresServers.instanceConfig(database));
        lines.set(0, "instance=extra");
        return Map.of("io.stillpoint.postgres-extra.cfg", lines);
      }
    },
    MONGODB {
      @Override
      String create() {
        return MongoTestServer.createDatabase();
      }

      @Override
      void copy(String from, String to) {
        drop(to);
        MongoDatabase source = MongoTestServer.database(from);
        MongoDatabase target = MongoTestServer.database(to);
        for (Document collection : source.listCollections()) {
          String name = collection.getString("name");
          Document create = new Document("create", name);
          create.putAll(collection.get("options", Document.class));
          target.runCommand(create);
          for (Document index : source.getCollection(name).listIndexes()) {
            if (!index.get("key").equals(new Document("_id", 1))) {
              target.runCommand(
                  new Document("createIndexes", name).append("indexes", List.of(index)));
            }
          }
          source.getCollection(name).find().forEach(target.getCollection(name)::insertOne);
        }
      }

      @Override
      void drop(String database) {
        MongoTestServer.dropDatabase(database);
      }

      @Override
      Map<String, List<String>> config(String database) {
        return Map.of("io.stillpoint.mongodb-extra.cfg", MongoTestServer.config("extra", database));
      }
    };

    abstract String create();

    abstract void copy(String from, String to);

    abstract void drop(String database);

    abstract Map<String, List<String>> config(String database);
  }

  private final class Server implements AutoCloseable {
    final FelixServer felix;
    final DynamoDbClient client;
    final AdminClient admin;
    final TestTable orders;

    Server(String name, Map<String, List<String>> extra) {
      Map<String, List<String>> files = new HashMap<>(PostgresServers.homeConfig(home));
      files.putAll(extra);
      files.put("stillpoint.cfg", List.of("home=pg", extra.isEmpty() ? "" : "place.Orders=extra"));
      files.put("io.stillpoint.backup.cfg", List.of("store=" + folder.resolve("store")));
      felix = FelixServer.start(folder.resolve(name), "pg", files);
      client = SharedServer.client(felix.endpoint());
      admin = new AdminClient(felix);
      orders = new TestTable(client, "Orders");
    }

    Server awaitExtra() {
      felix.awaitServing("extra");
      return this;
    }

    void put(int from, int count) {
      IntStream.range(from, from + count).forEach(number -> orders.put(key("k" + number)));
    }

    /** Adds the only index, named after its key attribute, and waits until it is active. */
    void addIndex(String attribute) {
      CreateGlobalSecondaryIndexAction index =
          CreateGlobalSecondaryIndexAction.builder()
              .indexName(attribute)
              .keySchema(TestTable.hash(attribute))
              .projection(TestTable.KEYS_ONLY)
              .build();
      client.updateTable(update ->
          update
              .tableName("Orders")
              .attributeDefinitions(TestTable.attribute(attribute, ScalarAttributeType.S))
              .globalSecondaryIndexUpdates(
                  GlobalSecondaryIndexUpdate.builder().create(index).build()));
      orders.await(
          table -> table.globalSecondaryIndexes().get(0).indexStatus() == IndexStatus.ACTIVE);
    }

    /** Returns a command's output, or its error. */
    String run(String command, String... arguments) {
      try {
        return admin.shell(command, arguments);
      } catch (RuntimeException e) {
        return "failed: " + e + " " + e.getCause();
      }
    }

    boolean warnsOfRollback() {
      return admin.isServing("metrics", "backend_rolled_back\\{.*extra.*} 1");
    }

    void awaitRefusal(String reason) {
      Waits.until(
          () -> "extra is refused: " + run("instance:info", "extra"),
          () -> run("instance:info", "extra").contains(reason));
      assertEquals(503, assertThrows(DynamoDbException.class, () -> put(999, 1)).statusCode());
    }

    @Override
    public void close() {
      client.close();
      felix.close();
    }
  }

  @AfterEach
  void dropDatabases() {
    cleanup.forEach(Runnable::run);
  }

  private String create(Backend backend) {
    String database = backend.create();
    cleanup.add(() -> backend.drop(database));
    return database;
  }

  private String dump(Backend backend, String database) {
    String dump = create(backend);
    backend.copy(database, dump);
    return dump;
  }

  @ParameterizedTest
  @EnumSource
  void refusesDumpAndEmptyDatabaseOnSecondServer(Backend backend) {
    String right = create(backend);
    try (Server first = new Server("first", backend.config(right)).awaitExtra()) {
      TestTable.withHashKey(first.client, "Orders");
      first.put(0, 5);
    }
    String dump = dump(backend, right);
    try (Server first = new Server("first", backend.config(right)).awaitExtra()) {
      for (String wrong : List.of(dump, create(backend))) {
        try (Server second = new Server("second-" + wrong, backend.config(wrong))) {
          second.awaitRefusal("is not the database that another server has been using");

          assertFalse(second.run("instance:info", "extra").contains("--discard-writes"));
          assertFalse(second.run("recover").contains("--discard-writes"));
          assertFails(
              second.run(
                  "recover", "--choose", "table/Orders=abandon", "--discard-writes", "--yes"),
              "no finding about table/Orders");
          assertFails(
              second.run(
                  "recover", "--yes", "--choose", "instance/extra=accept", "--discard-writes"),
              "instance/extra");
          first.put(5, 5);
        }
      }
      assertEquals(10, first.orders.scan().size());
      assertFalse(first.warnsOfRollback());
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("DDB-6")
  void restoresLatestTimeOfRightDatabaseAfterStartOnOldDump(Backend backend) {
    String database = create(backend);
    Map<String, List<String>> config = backend.config(database);
    try (Server server = new Server("only", config).awaitExtra()) {
      TestTable.withHashKey(server.client, "Orders");
      server.client.updateContinuousBackups(update ->
          update
              .tableName("Orders")
              .pointInTimeRecoverySpecification(on -> on.pointInTimeRecoveryEnabled(true)));
      server.put(0, 5);
      Waits.untilRestorable(server.client, "Orders", Instant.now());
    }
    String old = dump(backend, database);
    try (Server server = new Server("only", config).awaitExtra()) {
      server.put(5, 5);
      Waits.untilRestorable(server.client, "Orders", Instant.now());
    }
    String right = dump(backend, database);

    backend.copy(old, database);
    try (Server server = new Server("only", config).awaitExtra()) {
      assertEquals(5, server.orders.scan().size());
      Waits.until("the rollback is reported", server::warnsOfRollback);
      assertFails(server.run("health:check"), "");
      Waits.untilRestorable(server.client, "Orders", Instant.now());
    }

    backend.copy(right, database);
    try (Server server = new Server("only", config)) {
      server.awaitRefusal("is on a timeline that was abandoned");
      assertFails(
          server.run("recover", "--yes", "--choose", "instance/extra=accept"), "--discard-writes");
      server.admin.shell(
          "recover", "--yes", "--choose", "instance/extra=accept", "--discard-writes");
      server.put(10, 5);
      Waits.untilRestorable(server.client, "Orders", Instant.now());

      server.admin.shell("backup:restore", "Orders", "Restored", "--time", "latest");

      server
          .client
          .waiter()
          .waitUntilTableExists(
              DescribeTableRequest.builder().tableName("Restored").build(), Waits.fastPolling());
      assertEquals(15, new TestTable(server.client, "Restored").scan().size());
    }
  }

  /** Both indexes take equally many changes, so counting them would repeat a revision. */
  @Test
  @Tag("DDB-5")
  void rejectsCachedDefinitionThatRollbackHasUndone() {
    String database = create(Backend.POSTGRES);
    Map<String, List<String>> config = Backend.POSTGRES.config(database);
    try (Server first = new Server("first", config).awaitExtra()) {
      TestTable.withHashKey(first.client, "Orders");
    }
    String dump = dump(Backend.POSTGRES, database);
    try (Server first = new Server("first", config).awaitExtra();
        Server second = new Server("second", config).awaitExtra()) {
      first.addIndex("undone");
      second.put(0, 1);

      Backend.POSTGRES.copy(dump, database);
      Waits.until(
          "both report the rollback", () -> first.warnsOfRollback() && second.warnsOfRollback());
      first.awaitExtra().addIndex("color");
      Map<String, AttributeValue> item = TestTable.with(key("new"), "color", TestTable.s("red"));
      second.awaitExtra().orders.put(item);

      assertEquals(
          List.of(item),
          first.client.scan(scan -> scan.tableName("Orders").indexName("color")).items());
    }
  }

  @Test
  void placesNoTableWhereAnotherServerCannotReachIt() {
    Map<String, List<String>> config = Backend.POSTGRES.config(create(Backend.POSTGRES));
    try (Server first = new Server("first", config).awaitExtra()) {
      TestTable.withHashKey(first.client, "Music");
      try (Server second = new Server("second", Map.of())) {
        Waits.until(
            "the second server has reported",
            () -> AdminClient.parse(first.run("server:list", "--json")).size() == 2);

        assertFails(first.run("swap:start", "Music", "--to", "extra"), "Not every server");
        DynamoDbException refusal =
            assertThrows(
                DynamoDbException.class, () -> TestTable.withHashKey(first.client, "Orders"));
        assertTrue(refusal.getMessage().contains("Not every server"), refusal::getMessage);
        new TestTable(second.client, "Music").put(key("served"));
      }
      try (Server second = new Server("second", config).awaitExtra()) {
        Waits.until("the second server has reported 'extra'", () -> tryCreateOrders(first));
        second.put(0, 1);
      }
    }
  }

  /** A server serves an instance just before it reports so. An SDK would retry this 503. */
  private static boolean tryCreateOrders(Server server) {
    try {
      TestTable.withHashKey(server.client, "Orders");
      return true;
    } catch (DynamoDbException e) {
      if (e.statusCode() == 503 && e.getMessage().contains("Not every server")) {
        return false;
      }
      throw e;
    }
  }

  private static void assertFails(String output, String reason) {
    assertTrue(output.startsWith("failed: ") && output.contains(reason), output);
  }
}
