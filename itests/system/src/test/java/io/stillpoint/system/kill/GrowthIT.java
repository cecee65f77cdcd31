package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.PostgresServers;
import io.stillpoint.system.StreamConsumer;
import io.stillpoint.system.Waits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.DefaultRetryStrategy;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.DescribeTableRequest;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;

/** Follows docs/operating/several-servers.md with one access key, a stream and an archive. */
@Tag("COORD-11")
@Tag("DDB-10")
class GrowthIT {
  private static final String POSTGRES = "io.stillpoint.postgres-pg.cfg";

  private final String database = TestServer.createDatabase();
  private final AtomicInteger written = new AtomicInteger();
  private JsonNode key;

  @AfterEach
  void dropDatabase() {
    TestServer.dropDatabase(database);
  }

  @Test
  void growsFromOneSqliteServerToTwoOnPostgres(
      @TempDir Path a, @TempDir Path b, @TempDir Path store) throws Exception {
    Map<String, List<String>> files = new HashMap<>();
    files.put("io.stillpoint.backup.cfg", List.of("store=" + store));
    try (ServerProcess first = ServerProcess.start(a, files)) {
      key = json(first, "key:create", "app");
      files.putAll(PostgresServers.homeConfig(database));
      try (DynamoDbClient client = connect(first)) {
        createTable(client);
        Files.write(a.resolve("etc").resolve(POSTGRES), files.get(POSTGRES));
        first.awaitServing("pg");
        moveUnderLoad(first, client);
      }
      first.kill();
      // As if the server had been killed before it wrote home=.
      Files.writeString(a.resolve("etc/stillpoint.cfg"), "home=local");
      first.start();
      assertTrue(first.shell("health:check").contains("Set home=pg"));
      Files.write(a.resolve("etc/stillpoint.cfg"), files.get("stillpoint.cfg"));
      Workloads.await("the warning ends", () -> !first.shell("health:check").contains("Set home="));
      first.command("swap:start", "--all-from", "local", "--to", "pg");
      Workloads.await(
          "the swap is finished", () -> first.shell("swap:finish", "Music").startsWith("0"));

      Files.copy(
          a.resolve("keys/master.key"),
          Files.createDirectory(b.resolve("keys")).resolve("master.key"));
      try (ServerProcess second = ServerProcess.start(b, files)) {
        JsonNode self = json(second, "server:list").path(0);
        assertNotEquals("FAILED", self.path("health").asText(), self::toString);
        Workloads.await(
            "both are listed",
            () ->
                json(first, "server:list")
                    .path(1)
                    .path("address")
                    .asText()
                    .equals(second.endpoint().toString()));
        assertTrue(first.shell("home:move", "--to", "local").contains("Other servers use 'pg'"));

        assertTrue(first.shell("masterkey:rotate").contains("these servers lack the new key"));
        Files.copy(a.resolve("keys/master.key.new"), b.resolve("keys/master.key.new"));
        Workloads.await(
            "the key is rotated", () -> first.shell("masterkey:rotate").startsWith("0"));
        Workloads.await(
            "the other server follows", () -> Files.notExists(b.resolve("keys/master.key.new")));
        assertHistoryIsComplete(second);
        second.stop();
        assertEquals(1, json(first, "server:list").size());
      }
      Files.delete(a.resolve("etc/io.stillpoint.sqlite-local.cfg"));
      Workloads.await("local is gone", () -> json(first, "backend:list").size() == 1);
    }
  }

  private static JsonNode json(ServerProcess server, String... words) throws Exception {
    return new ObjectMapper()
        .readTree(
            server.command(
                Stream.concat(Stream.of(words), Stream.of("--json")).toArray(String[]::new)));
  }

  /** Creates a client that does not retry, so that any failed request fails the test. */
  private DynamoDbClient connect(ServerProcess server) {
    return DynamoDbClient.builder()
        .endpointOverride(server.endpoint())
        .region(Region.US_EAST_1)
        .credentialsProvider(
            StaticCredentialsProvider.create(
                AwsBasicCredentials.create(
                    key.get("accessKeyId").asText(), key.get("secretAccessKey").asText())))
        .httpClientBuilder(Apache5HttpClient.builder())
        .overrideConfiguration(c -> c.retryStrategy(DefaultRetryStrategy.doNotRetry()))
        .build();
  }

  private void createTable(DynamoDbClient client) {
    client.createTable(t ->
        t.tableName("Music")
            .billingMode("PAY_PER_REQUEST")
            .attributeDefinitions(
                AttributeDefinition.builder().attributeName("k").attributeType("S").build())
            .keySchema(KeySchemaElement.builder().attributeName("k").keyType("HASH").build())
            .streamSpecification(s -> s.streamEnabled(true).streamViewType("NEW_AND_OLD_IMAGES")));
    client
        .waiter()
        .waitUntilTableExists(
            DescribeTableRequest.builder().tableName("Music").build(), Waits.fastPolling());
    client.updateContinuousBackups(u ->
        u.tableName("Music")
            .pointInTimeRecoverySpecification(p -> p.pointInTimeRecoveryEnabled(true)));
    put(client);
    Waits.untilRestorable(client, "Music", Instant.now());
  }

  private void put(DynamoDbClient client) {
    client.putItem(
        p -> p.tableName("Music").item(Map.of("k", fromS("k" + written.incrementAndGet()))));
  }

  private void moveUnderLoad(ServerProcess server, DynamoDbClient client) throws Exception {
    AtomicBoolean moved = new AtomicBoolean();
    CompletableFuture<Void> load =
        CompletableFuture.runAsync(() -> {
          while (!moved.get()) {
            put(client);
          }
        });
    try {
      server.command("home:move", "--to", "pg");
    } finally {
      moved.set(true);
    }
    load.join();
  }

  private void assertHistoryIsComplete(ServerProcess server) {
    try (DynamoDbClient client = connect(server);
        StreamConsumer stream = new StreamConsumer(client, "Music")) {
      put(client);
      Set<Map<String, AttributeValue>> items = scan(client, "Music");
      assertEquals(written.get(), items.size());
      Waits.until("the stream has every write", () -> stream.poll().size() >= items.size());
      assertEquals(items, stream.replay());
      Waits.untilRestorable(client, "Music", Instant.now());
      client.restoreTableToPointInTime(
          r -> r.sourceTableName("Music").targetTableName("Copy").useLatestRestorableTime(true));
      client
          .waiter()
          .waitUntilTableExists(
              DescribeTableRequest.builder().tableName("Copy").build(), Waits.fastPolling());
      assertEquals(items, scan(client, "Copy"));
    }
  }

  private static Set<Map<String, AttributeValue>> scan(DynamoDbClient client, String table) {
    return client.scanPaginator(s -> s.tableName(table).consistentRead(true)).items().stream()
        .collect(Collectors.toSet());
  }
}
