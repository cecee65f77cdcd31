package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.stillpoint.fixtures.cassandra.CassandraTestServer;
import io.stillpoint.fixtures.mongodb.MongoTestServer;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.CassandraServers;
import io.stillpoint.system.FelixServer;
import io.stillpoint.system.LiveTable;
import io.stillpoint.system.MongoServers;
import io.stillpoint.system.PostgresServers;
import io.stillpoint.system.SharedServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** Migrates a table that is being written into each backend, and kills the server in each phase. */
@Tag("BKP-10")
@Tag("kills")
@ExtendWith(SharedServer.class)
class MigrationKillIT {
  private static final Map<String, String> ENVIRONMENT =
      Map.of(
          "AWS_ACCESS_KEY_ID",
          "local",
          "AWS_SECRET_ACCESS_KEY",
          "local",
          "STILLPOINT_JAVA_OPTS",
          "-Xmx128m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC");

  @TempDir Path data;
  private final FelixServer origin;
  private final DynamoDbClient client;

  MigrationKillIT(FelixServer origin, DynamoDbClient client) {
    this.origin = origin;
    this.client = client;
  }

  @Test
  void sqlite() throws Exception {
    migrate("local", Map.of());
  }

  @Test
  @Tag("slow")
  void postgres() throws Exception {
    String database = TestServer.createDatabase();
    try {
      migrate("pg", PostgresServers.homeConfig(database));
    } finally {
      TestServer.dropDatabase(database);
    }
  }

  @Test
  @Tag("slow")
  void mongodb() throws Exception {
    String database = MongoTestServer.createDatabase();
    try {
      migrate("mongo", MongoServers.config(MongoTestServer.uri(), database, "mongo"));
    } finally {
      MongoTestServer.dropDatabase(database);
    }
  }

  @Test
  @Tag("slow")
  void cassandra() throws Exception {
    String keyspace = CassandraTestServer.newKeyspace();
    try {
      migrate("ring", CassandraServers.config(keyspace, "ring"));
    } finally {
      CassandraTestServer.releaseKeyspace(keyspace);
    }
  }

  private void migrate(String instance, Map<String, List<String>> files) throws Exception {
    for (Map.Entry<String, List<String>> file : files.entrySet()) {
      Files.write(
          Files.createDirectories(data.resolve("etc")).resolve(file.getKey()), file.getValue());
    }
    String table = "to-" + instance;
    LiveTable source = new LiveTable(client, table, 500, true);
    try (ServerProcess server = ServerProcess.start(data, List.of(), ENVIRONMENT)) {
      try (source) {
        source.keepWriting();
        server.awaitServing(instance);
        server.command(
            "migration:start",
            table,
            "--from",
            origin.endpoint().toString(),
            "--on",
            instance,
            "--rate",
            "60");
        killIn("COPYING", server, instance);
        killIn("CATCHING_UP", server, instance);
        killIn("FOLLOWING", server, instance);
        server.command("migration:compare", table, "--no-wait");
        killIn("COMPARING", server, instance);
        server.command("migration:status", table, "--wait");
      }
      // The comparison has repaired only what was written before it ended.
      source.write(100);
      FutureTask<String> interrupted =
          new FutureTask<>(() -> server.shell("migration:finish", table, "--quiet-seconds", "8"));
      new Thread(interrupted).start();
      killIn("FINISHING", server, instance);
      interrupted.get();
      server.command("migration:finish", table);
      try (DynamoDbClient copy = Workloads.connect(server)) {
        source.assertCopied(copy, table);
      }
      server.command("table:verify", table);
    }
  }

  @Test
  @Tag("slow")
  void followsABurstOfLargeItemsAndAMoveOfTheHome() throws Exception {
    Files.write(
        Files.createDirectories(data.resolve("etc")).resolve("io.stillpoint.sqlite-next.cfg"),
        List.of("instance=next", "path=" + data.resolve("next.db")));
    try (ServerProcess server = ServerProcess.start(data, List.of(), ENVIRONMENT);
        LiveTable source = new LiveTable(client, "burst", 500, false);
        DynamoDbClient copy = Workloads.connect(server)) {
      server.awaitServing("next");
      server.command("migration:start", "burst", "--from", origin.endpoint().toString());
      server.command("migration:status", "burst", "--wait");
      server.command("home:move", "--to", "next");
      source.write(200);
      server.command("migration:status", "burst", "--wait");

      server.signal("STOP");
      source.enlarge(200);
      server.signal("CONT");

      server.command("migration:status", "burst", "--wait");
      source.assertCopied(copy, "burst");
    }
  }

  private static void killIn(String state, ServerProcess server, String instance) throws Exception {
    try {
      Workloads.await(
          "the migration is " + state,
          Duration.ofMinutes(3),
          () -> {
            String status = server.command("migration:status", "--json");
            return status.contains("\"state\":\"" + state + "\"")
                && !status.contains("\"done\":0,");
          });
    } catch (AssertionError e) {
      throw new AssertionError(server.command("migration:status", "--json") + server.output(), e);
    }
    server.kill();
    server.start();
    server.awaitServing(instance);
  }

  @Test
  @Tag("slow")
  void signsRequestsAndLoadsARealExport(@TempDir Path other) throws Exception {
    try (ServerProcess source = ServerProcess.start(other);
        ServerProcess server =
            ServerProcess.start(
                data,
                List.of(),
                Map.of(
                    "AWS_EC2_METADATA_DISABLED",
                    "true",
                    "AWS_ACCESS_KEY_ID",
                    "",
                    "AWS_SHARED_CREDENTIALS_FILE",
                    other.resolve("credentials").toString(),
                    "AWS_CONFIG_FILE",
                    "/absent"))) {
      try (DynamoDbClient sdk = Workloads.connect(source)) {
        new LiveTable(sdk, "signed", 25, false).close();
      }
      JsonNode key =
          new ObjectMapper()
              .readTree(source.command("key:create", "reader", "--role=read-only", "--json"));
      Path secret = Files.writeString(other.resolve("secret"), "wrong");
      String[] start = {
        "migration:start",
        "signed",
        "--from",
        source.endpoint().toString(),
        "--access-key",
        key.get("accessKeyId").asText(),
        "--secret-key",
        "file:" + secret
      };
      String anonymous = server.shell(Arrays.copyOf(start, 4));
      assertTrue(anonymous.contains("no AWS credentials"), anonymous);
      String profile = "[default]\naws_access_key_id=%s\naws_secret_access_key=%s\n";
      for (String value : List.of("expired", key.get("secretAccessKey").asText())) {
        Files.writeString(other.resolve("credentials"), profile.formatted(start[5], value));
        String plan = server.shell(start[0], start[1], start[2], start[3], "--dry-run");
        assertTrue(
            plan.contains(value.equals("expired") ? "InvalidSignature" : "Nothing blocks"), plan);
      }
      String rejected = server.shell(start);
      assertTrue(
          rejected.startsWith("1\n") && rejected.contains("InvalidSignatureException"), rejected);
      assertFalse(server.command("table:list").contains("signed"));

      Files.writeString(secret, key.get("secretAccessKey").asText());
      source.command("backup:create", "signed");
      List<String> fromExport = new ArrayList<>(List.of(start));
      try (Stream<Path> files = Files.walk(other)) {
        fromExport.add(
            "--export="
                + files
                    .filter(file -> file.endsWith("manifest-summary.json"))
                    .findAny()
                    .orElseThrow()
                    .getParent());
      }
      server.command(fromExport.toArray(String[]::new));
      assertTrue(server.command("migration:status", "signed", "--wait").contains("25 items"));
      server.command("backup:create signed --name early; backup:restore early restored");
      assertTrue(server.shell("migration:abort", "restored").contains("is not being migrated"));
      assertTrue(
          server.shell("swap:start", "signed", "--to", "local").contains("is being migrated"));
      System.out.println(server.command("migration:finish", "signed"));

      assertTrue(server.command("migration:status").contains("finished"));
    }
  }
}
