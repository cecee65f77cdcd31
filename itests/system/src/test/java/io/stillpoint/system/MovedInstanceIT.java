package io.stillpoint.system;

import static io.stillpoint.system.TestTable.key;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.fixtures.cassandra.CassandraTestServer;
import io.stillpoint.fixtures.mongodb.MongoTestServer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** Repeats the main cases of {@link ConfigurationIT} on the remaining backends. */
@Tag("OPS-5")
class MovedInstanceIT {
  @TempDir Path data;

  @Test
  void refusesAnotherMongoDatabase() throws Exception {
    String database = MongoTestServer.createDatabase();
    try (FelixServer server = MongoServers.start(data, MongoTestServer.uri(), database)) {
      check(server, "mongo", "io.stillpoint.mongodb-mongo.cfg", "database=typo");
    } finally {
      MongoTestServer.dropDatabase(database);
    }
  }

  @Test
  @Tag("slow")
  void refusesAnotherKeyspace() throws Exception {
    String keyspace = CassandraTestServer.newKeyspace();
    try (FelixServer server = CassandraServers.start(data, keyspace)) {
      check(server, "ring", CassandraServers.FILE, "keyspace=typo");
    } finally {
      CassandraTestServer.releaseKeyspace(keyspace);
    }
  }

  private void check(FelixServer server, String instance, String file, String typo)
      throws Exception {
    try (DynamoDbClient client = SharedServer.client(server.endpoint())) {
      TestTable table = TestTable.withHashKey(client, "Kept");
      table.put(key("a"));
      EditedFiles files = new EditedFiles(server, data);

      files.append(file, typo);
      files.awaitProblem(file, "'typo'", "is missing or empty");
      assertEquals(key("a"), table.get(key("a")));

      files.undo();
      files.append(file, "concurrency=33");
      files.awaitConcurrency(instance, 33);
      assertEquals(key("a"), table.get(key("a")));
    }
  }
}
