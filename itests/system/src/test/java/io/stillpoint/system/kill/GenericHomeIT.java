package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import com.mongodb.client.MongoDatabase;
import io.stillpoint.fixtures.cassandra.CassandraTestServer;
import io.stillpoint.fixtures.mongodb.MongoTestServer;
import io.stillpoint.system.CassandraServers;
import io.stillpoint.system.MongoServers;
import io.stillpoint.system.Waits;
import io.stillpoint.system.dynamics.BundleJar;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.bson.Document;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.DescribeTableRequest;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;

/**
 * Moves a server's metadata store to a database without a store of its own, adds a second server
 * that has only that database, and finally empties the database with its own tools.
 */
@Tag("COORD-11")
@Tag("COORD-12")
class GenericHomeIT {
  @TempDir Path first;
  @TempDir Path second;

  @Test
  void servesWithOnlyMongoDb() throws Exception {
    String name = MongoTestServer.createDatabase();
    MongoDatabase database = MongoTestServer.database(name);
    try {
      growAndLose(
          "mongo",
          MongoServers.config(MongoTestServer.uri(), name, "mongo"),
          "holds the metadata store is damaged",
          () -> {
            for (String collection : database.listCollectionNames()) {
              if (collection.startsWith("t_")) {
                database.getCollection(collection).deleteMany(new Document());
              }
            }
          });
    } finally {
      MongoTestServer.dropDatabase(name);
    }
  }

  @Test
  @Tag("slow")
  void servesWithOnlyCassandra() throws Exception {
    String keyspace = CassandraTestServer.newKeyspace();
    try {
      growAndLose(
          "ring",
          CassandraServers.config(keyspace, "ring"),
          "holds the metadata store has been emptied",
          () ->
              CassandraTestServer.session()
                  .execute(
                      "SELECT table_name FROM system_schema.tables WHERE keyspace_name = ?",
                      keyspace)
                  .map(row -> row.getString(0))
                  .all()
                  .stream()
                  .filter(table -> table.startsWith("entries_"))
                  .forEach(table ->
                      CassandraTestServer.session().execute("TRUNCATE " + keyspace + "." + table)));
    } finally {
      CassandraTestServer.releaseKeyspace(keyspace);
    }
  }

  private void growAndLose(
      String home, Map<String, List<String>> files, String loss, Runnable emptyTables)
      throws Exception {
    try (ServerProcess a = ServerProcess.start(first, files)) {
      a.awaitServing(home);
      createTable(a, "Before");
      a.command("home:move", "--to", home);
      assertTrue(a.command("job:list", "--json").contains("Move of the metadata store to " + home));
      createTable(a, "After");

      a.kill();
      files.remove("io.stillpoint.sqlite-local.cfg");
      files.put("stillpoint.cfg", List.of("home=" + home));
      Files.delete(first.resolve("etc/io.stillpoint.sqlite-local.cfg"));
      Files.write(first.resolve("etc/stillpoint.cfg"), files.get("stillpoint.cfg"));
      a.start();
      a.command("setting:set", "rollout.canaryMillis=0");
      a.command(
          "backend:install", BundleJar.acme(first.resolve("acme.jar"), "1.0.0", 1, "").toString());
      files.put(
          "stillpoint.cfg",
          List.of("home=" + home, "masterKey=file:" + first.resolve("keys/master.key")));
      try (ServerProcess b = ServerProcess.start(second, files)) {
        assertTrue(b.command("backend:list", "--plugins").contains("com.acme"), "it has caught up");
        createTable(b, "Shared");
        for (ServerProcess server : List.of(a, b)) {
          assertTables(server, List.of("After", "Before", "Shared"));
        }
        Workloads.await(
            "both are listed", () -> a.command("server:list").contains(b.endpoint().toString()));
        a.command(
            "backend:update", BundleJar.acme(first.resolve("acme.jar"), "1.1.0", 1, "").toString());
        assertTrue(b.command("backend:list", "--plugins").matches("(?s).*com.acme +1.1.0.*"));
        b.stop();
      }

      emptyTables.run();
      Workloads.await("the loss is reported", () -> a.shell("health:check").contains(loss));
      a.stop();
      int earlier = a.output().length();
      // The start either fails or keeps waiting, depending on how the backend reports the loss.
      FutureTask<AssertionError> start =
          new FutureTask<>(() -> assertThrows(AssertionError.class, a::start));
      new Thread(start).start();
      Workloads.await("the start reports the loss", () -> a.output().indexOf(loss, earlier) >= 0);
      a.kill();
      start.get(1, TimeUnit.MINUTES);
    }
  }

  static void createTable(ServerProcess server, String name) {
    try (DynamoDbClient client = Workloads.connect(server)) {
      client.createTable(t ->
          t.tableName(name)
              .billingMode("PAY_PER_REQUEST")
              .attributeDefinitions(
                  AttributeDefinition.builder().attributeName("k").attributeType("S").build())
              .keySchema(KeySchemaElement.builder().attributeName("k").keyType("HASH").build()));
      client
          .waiter()
          .waitUntilTableExists(
              DescribeTableRequest.builder().tableName(name).build(), Waits.fastPolling());
      client.putItem(p -> p.tableName(name).item(Map.of("k", fromS(name))));
    }
  }

  static void assertTables(ServerProcess server, List<String> names) {
    try (DynamoDbClient client = Workloads.connect(server)) {
      assertEquals(names, client.listTables().tableNames());
      for (String name : names) {
        assertEquals(1, client.scan(s -> s.tableName(name).consistentRead(true)).count());
      }
    }
  }
}
