package io.stillpoint.system.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.cassandra.CassandraTestServer;
import io.stillpoint.fixtures.mongodb.MongoTestServer;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.CassandraServers;
import io.stillpoint.system.FelixServer;
import io.stillpoint.system.MongoServers;
import io.stillpoint.system.PostgresServers;
import io.stillpoint.system.ServiceHandle;
import io.stillpoint.system.SharedServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * Restores backups across the four backends: around a ring, or for all 16 pairs if {@code
 * stillpoint.rounds} is above 1, as in a soak. CassandraIT runs this on its node.
 */
@Tag("BKP-5")
@Tag("restores")
public abstract class CrossBackendTests {
  static final List<String> INSTANCES = List.of("local", "pg", "mongo", "ring");

  /** A test on a server that has an instance of each backend, named as in {@link #INSTANCES}. */
  interface Scenario {
    void run(FelixServer server, DynamoDbClient sdk) throws Exception;
  }

  /** Runs a scenario. A table whose name starts with {@code INSTANCE-} is placed there. */
  static void onAllBackends(Path data, Scenario scenario) throws Exception {
    String mongo = MongoTestServer.createDatabase();
    String postgres = TestServer.createDatabase();
    String keyspace = CassandraTestServer.newKeyspace();
    Map<String, List<String>> files = CassandraServers.config(keyspace, "local");
    files.putAll(MongoServers.config(MongoTestServer.uri(), mongo, "local"));
    files.putAll(PostgresServers.homeConfig(postgres));
    files.put(
        "stillpoint.cfg", INSTANCES.stream().map(name -> "place." + name + "-*=" + name).toList());
    try (FelixServer server = FelixServer.start(data, "local", files);
        DynamoDbClient sdk = SharedServer.client(server.endpoint())) {
      INSTANCES.forEach(server::awaitServing);
      scenario.run(server, sdk);
    } finally {
      TestServer.dropDatabase(postgres);
      MongoTestServer.dropDatabase(mongo);
      CassandraTestServer.releaseKeyspace(keyspace);
    }
  }

  @Test
  protected void restoresIntoOtherBackends(@TempDir Path data) throws Exception {
    onAllBackends(data, (server, sdk) -> restoreAroundRing(data, server, sdk));
  }

  @Test
  @Tag("RT-3")
  protected void everyBackendPassesTheCompatibilityCheck(@TempDir Path data) throws Exception {
    onAllBackends(data, (server, sdk) -> INSTANCES.forEach(server::assertCompatible));
  }

  private static void restoreAroundRing(Path data, FelixServer server, DynamoDbClient sdk)
      throws Exception {
    BackupClient client = new BackupClient(sdk);
    String table = "local-source";
    client.createWithEveryType(table);
    Map<String, String> expected = client.checksums(table);
    for (String source : INSTANCES) {
      String arn = client.backUp(table);
      String consistency = source.equals("ring") ? "CHANGE_LOG" : "SNAPSHOT";
      Path manifest =
          data.resolve(
              "store/backups/000000000000/"
                  + table
                  + arn.substring(arn.lastIndexOf('/'))
                  + "/stillpoint-manifest.json");
      assertTrue(Files.readString(manifest).contains(consistency), source);
      List<?> listed =
          (List<?>)
              ServiceHandle.of(server.context(), "io.stillpoint.backup.admin.Backups").call("list");
      assertTrue(listed.get(listed.size() - 1).toString().contains(consistency), source);

      String next = INSTANCES.get((INSTANCES.indexOf(source) + 1) % INSTANCES.size());
      for (String target :
          Integer.getInteger("stillpoint.rounds", 1) > 1 ? INSTANCES : List.of(next)) {
        client.restore(arn, target + "-from-" + source);
        assertEquals(
            expected, client.checksums(target + "-from-" + source), source + " to " + target);
      }
      table = next + "-from-" + source;
    }
    assertFalse(
        Arrays.toString(server.context().getBundles()).contains("io.stillpoint.aws"),
        "the AWS SDK is loaded only on first use");
  }
}
