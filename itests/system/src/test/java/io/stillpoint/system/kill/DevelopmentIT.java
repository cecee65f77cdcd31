package io.stillpoint.system.kill;

import static io.stillpoint.system.kill.Workloads.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.stillpoint.system.AdminClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;

/** Starts servers with {@code --seed} and {@code --dev}. */
@Tag("DEV-1")
class DevelopmentIT {
  static final String TABLE =
      json(
          "{'BillingMode':'PAY_PER_REQUEST','AttributeDefinitions':[{'AttributeName':'id','AttributeType':'S'}],'KeySchema':[{'AttributeName':'id','KeyType':'HASH'}],'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_IMAGE'}}");

  private static final String DIGITS = "12345678901234567890123456789012345678";
  private static final Map<String, Object> KEY = Map.of("id", Map.of("S", "a"));

  @TempDir Path seed;
  @TempDir Path data;
  private String console;
  private String session = "";

  @BeforeEach
  void writeSeed() throws IOException {
    Files.writeString(seed.resolve("Orders.table.json"), TABLE);
    Files.writeString(
        seed.resolve("Orders.json"), json("[{'id':'a','n':" + DIGITS + ",'old':[true]}]"));
  }

  @Test
  void leavesNoPartialTableAndKeepsExistingOnes() throws Exception {
    String[] options = {"-dbPath", data.toString(), "-sharedDb", "--seed", seed.toString()};
    String settings =
        json(
            "{'TimeToLiveSpecification':{'Enabled':true,'AttributeName':'expires'},'PointInTimeRecoverySpecification':{'PointInTimeRecoveryEnabled':true},");
    Files.writeString(seed.resolve("Users.table.json"), settings + TABLE.substring(1));
    Files.writeString(seed.resolve("Empty.table.json"), settings + TABLE.substring(1));
    Files.writeString(seed.resolve("Users.csv"), "id,name\nstale,Ada\n,Bob\n");
    assertContains(
        "Users.csv, line 3",
        assertThrows(AssertionError.class, () -> ServerProcess.startWith(options)).getMessage());

    Files.writeString(seed.resolve("Users.csv"), "id,name\nb,Bob\n");
    try (ServerProcess first = ServerProcess.startWith(options)) {
      first.stop();
    }
    Files.writeString(seed.resolve("Orders.json"), "[]");
    try (ServerProcess server = ServerProcess.startWith(options);
        DynamoDbClient sdk = Workloads.connect(server)) {
      assertEquals("b", onlyItem(sdk, "Users").get("id").s());
      for (String name : List.of("Users", "Empty")) {
        assertContains(
            "=ENABLED", sdk.describeTimeToLive(table -> table.tableName(name)).toString());
        await(
            "the archive",
            () ->
                sdk.describeContinuousBackups(table -> table.tableName(name))
                    .toString()
                    .contains("LatestRestorable"));
      }
      assertContains(
          "UnknownOperation",
          HttpClient.newHttpClient()
              .send(resetOf(server), HttpResponse.BodyHandlers.ofString())
              .body());
      assertContains("--dev", server.shell("dev:reset"));
      signIn(
          server, AdminClient.parse(server.command("console:token --json")).get("token").asText());
      assertContains("--edit-items", post("items/delete", Map.of("key", KEY)).toString());
      assertContains("--edit-items", post("items/delete-table", Map.of()).toString());
      signIn(
          server,
          AdminClient.parse(
                  server.command("operator:create ada --role administrator --edit-items --json"))
              .get("token")
              .asText());
      assertContains(DIGITS, post("items/open", Map.of("key", KEY)).toString());
    }
  }

  @Test
  @Tag("slow")
  void stopsWaitingForSeedAtStartTimeout() throws Exception {
    Path etc = Files.createDirectory(data.resolve("etc"));
    Files.write(etc.resolve("stillpoint.cfg"), List.of("home=local", "default=down"));
    Files.write(
        etc.resolve("io.stillpoint.postgres-down.cfg"),
        List.of("instance=down", "host=127.0.0.1", "port=1", "database=none", "user=none"));

    AssertionError exit =
        assertThrows(
            AssertionError.class,
            () ->
                ServerProcess.startWith("--data=" + data, "--seed=" + seed, "--start-timeout=40"));

    assertContains("not ready after 40 s: waiting for the seed", exit.getMessage());
  }

  @Test
  @Tag("slow")
  void keepsTriggerWhenKilledDuringReset() throws Exception {
    String[] options = {"--dev", "--data=" + data, "--seed=" + seed};
    String url = "http://127.0.0.1:1/hook";
    try (ServerProcess server = ServerProcess.startWith(options);
        DynamoDbClient sdk = Workloads.connect(server)) {
      server.command("trigger:create Orders --url " + url);
      // The reset loads this table after it has deleted the trigger.
      Files.writeString(seed.resolve("Large.table.json"), TABLE);
      Files.write(
          seed.resolve("Large.jsonl"),
          IntStream.range(0, 50_000).mapToObj(id -> json("{'id':'" + id + "'}")).toList());
      HttpClient.newHttpClient().sendAsync(resetOf(server), HttpResponse.BodyHandlers.discarding());
      await("the new table", () -> sdk.listTables().tableNames().contains("Large"));
      server.kill();
    }
    Files.delete(seed.resolve("Large.jsonl"));

    try (ServerProcess server = ServerProcess.startWith(options)) {
      assertContains(url, server.command("trigger:list"));
      assertContains(" replaces trigger-", server.command("dev:reset"));
    }
  }

  @Test
  @Tag("NET-7")
  void startsConsoleAfterEndpointButBeforeBanner() throws Exception {
    try (ServerProcess server = ServerProcess.startWith("--dev")) {
      server.command("dev:reset");

      Path file = server.data().resolve("log/stillpoint.log");
      Workloads.await("the log", () -> Files.readString(file).contains("The admin listener is at"));
      String log = Files.readString(file);
      assertContains(
          "The DynamoDB API listens", log.substring(0, log.indexOf("The admin listener is at")));
      server.command("server:stop");
      assertEquals(0, server.stop());
    }
  }

  @Test
  @Tag("DEV-2")
  void editsItemsAndResetsToSeed() throws Exception {
    try (ServerProcess server = ServerProcess.startWith("--dev", "--seed", seed.toString());
        DynamoDbClient sdk = Workloads.connect(server);
        TestFunction function = new TestFunction()) {
      var seeded = onlyItem(sdk, "Orders");
      signIn(server, server.awaitOutput("#sign-in=(\\S+)"));
      String edited =
          json("{'id':{'S':'a'},'n':{'N':'" + DIGITS + "'},'set':{'NS':['0." + DIGITS + "']}}");
      assertContains("exists", post("items/add", Map.of("item", edited)).toString());

      Map<String, Object> stale = edit(edited);
      sdk.executeStatement(
          update -> update.statement("UPDATE Orders SET added = 1 WHERE id = 'a'"));
      assertContains("has been changed", post("items/replace", stale).toString());
      assertContains("has been changed", post("items/delete", stale).toString());
      assertContains(
          "key cannot be changed",
          post("items/replace", edit(json("{'id':{'S':'b'}}"))).toString());
      assertEquals("{}", post("items/replace", edit(edited)).toString());
      assertEquals("{}", post("items/replace", edit(edited)).toString());
      assertEquals(edited, post("items/open", Map.of("key", KEY)).get("item").asText());
      assertEquals("{}", post("items/delete", edit("")).toString());
      String audit = Files.readString(server.data().resolve("log/audit.log"));
      assertFalse(audit.contains("configure"), "waiting for the seed is no change: " + audit);
      assertTrue(
          audit.matches("(?s).*developer[^\n]*DeleteItem[^\n]*done.*") && !audit.contains(DIGITS),
          audit);

      sdk.updateTable(table ->
          table.tableName("Orders").sseSpecification(encryption -> encryption.enabled(true)));
      server.command("trigger:create Orders --url " + function.url());
      assertTrue(post("dev/reset", Map.of()).has("output"));
      assertEquals(seeded, onlyItem(sdk, "Orders"));
      sdk.executeStatement(update -> update.statement("UPDATE Orders SET n = 5 WHERE id = 'a'"));
      await("the trigger", () -> function.processed.contains(5L));

      sdk.createTable(table ->
          table
              .tableName("Unseeded")
              .billingMode("PAY_PER_REQUEST")
              .keySchema(KeySchemaElement.builder().attributeName("id").keyType("HASH").build())
              .attributeDefinitions(
                  AttributeDefinition.builder().attributeName("id").attributeType("S").build())
              .streamSpecification(
                  stream -> stream.streamEnabled(true).streamViewType("KEYS_ONLY")));
      server.command("trigger:create Unseeded --url " + function.url() + "; dev:reset");
      server.awaitOutput("(The reset has deleted trigger-.*'Unseeded')");
      server.stop();
    }
  }

  @Test
  @Tag("DEV-8")
  void deletesOnlyUnprotectedTableAndAuditsBothAttempts() throws Exception {
    try (ServerProcess server = ServerProcess.startWith("--dev", "--seed", seed.toString());
        DynamoDbClient sdk = Workloads.connect(server)) {
      signIn(server, server.awaitOutput("#sign-in=(\\S+)"));
      sdk.updateTable(table -> table.tableName("Orders").deletionProtectionEnabled(true));
      assertContains("protected", post("items/delete-table", Map.of()).toString());
      sdk.updateTable(table -> table.tableName("Orders").deletionProtectionEnabled(false));
      assertEquals("{}", post("items/delete-table", Map.of()).toString());

      Workloads.await("the deletion", () -> sdk.listTables().tableNames().isEmpty());
      String audit = Files.readString(server.data().resolve("log/audit.log"));
      String attempt = ".*developer[^\n]*DeleteTable[^\n]*Orders[^\n]*";
      assertTrue(audit.matches("(?s)" + attempt + "failed" + attempt + "done.*"), audit);
      server.stop();
    }
  }

  @Test
  @Tag("DEV-7")
  void appliesTemplateWithItemsOfSeveralFiles(@TempDir Path project) throws Exception {
    Path template = project.resolve("my template.yaml");
    Files.writeString(
        template,
        """
        Resources:
          Key: {Type: "AWS::KMS::Key"}
          Users:
            Type: AWS::DynamoDB::Table
            Properties:
              BillingMode: PAY_PER_REQUEST
              AttributeDefinitions: [{AttributeName: id, AttributeType: N}]
              KeySchema: [{AttributeName: id, KeyType: HASH}]
              StreamSpecification: {StreamViewType: KEYS_ONLY}
              TimeToLiveSpecification: {AttributeName: expires, Enabled: "true"}
              PointInTimeRecoverySpecification: {PointInTimeRecoveryEnabled: true}
              SSESpecification: {SSEEnabled: true, SSEType: KMS, KMSMasterKeyId: !Ref Key}
        """);
    Files.writeString(
        seed.resolve("batch.json"),
        json(
            "{'Users':[{'PutRequest':{'Item':{'id':{'N':'1'}}}}],'Orders':[{'PutRequest':{'Item':{'id':'a','n':2}}}]}"));
    try (ServerProcess server =
            ServerProcess.startWith("--dev", "--seed=" + template, "--seed=" + seed);
        DynamoDbClient sdk = Workloads.connect(server)) {
      assertEquals("12", server.awaitOutput("line (\\d+): skipped KMSMasterKeyId"));
      assertEquals("1", onlyItem(sdk, "Users").get("id").n());
      assertEquals("2", onlyItem(sdk, "Orders").get("n").n());
      assertContains("KEYS_ONLY", sdk.describeTable(table -> table.tableName("Users")).toString());
      assertContains(
          "ENABLED, AttributeName=expires",
          sdk.describeTimeToLive(table -> table.tableName("Users")).toString());
      assertContains(
          "PointInTimeRecoveryStatus=ENABLED",
          sdk.describeContinuousBackups(table -> table.tableName("Users")).toString());
      server.stop();
    }
  }

  private Map<String, Object> edit(String item) throws Exception {
    return Map.of(
        "key", KEY, "item", item, "version", post("items/open", Map.of("key", KEY)).get("version"));
  }

  private void signIn(ServerProcess server, String token) throws Exception {
    console = server.awaitOutput("  console +(\\S+)");
    session = post("sign-in", Map.of("token", token)).get("secret").asText();
  }

  private JsonNode post(String path, Map<String, Object> members) throws Exception {
    Map<String, Object> body = new HashMap<>(members);
    body.putAll(Map.of("account", "000000000000", "table", "Orders"));
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(console + "/api/" + path))
            .headers("Content-Type", "application/json", "Authorization", "Bearer " + session)
            .POST(HttpRequest.BodyPublishers.ofString(new ObjectMapper().writeValueAsString(body)))
            .build();
    return AdminClient.parse(
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString()).body());
  }

  private static Map<String, AttributeValue> onlyItem(DynamoDbClient sdk, String table) {
    var items = sdk.scan(scan -> scan.tableName(table)).items();
    assertEquals(1, items.size());
    return items.get(0);
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  private static HttpRequest resetOf(ServerProcess server) {
    return HttpRequest.newBuilder(server.endpoint())
        .headers("Content-Type", "application/x-amz-json-1.0", "X-Amz-Target", "Stillpoint.Reset")
        .POST(HttpRequest.BodyPublishers.ofString("{}"))
        .build();
  }

  private static void assertContains(String expected, String actual) {
    assertTrue(actual.contains(expected), actual);
  }
}
