package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.stillpoint.system.ServiceModel.Leaf;
import io.stillpoint.system.kill.ServerProcess;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;

/**
 * Walks the SDK's service model, so that an operation or member that a new SDK adds cannot be
 * ignored silently. The server runs with {@code --instant-tables}, so no test waits for a table.
 */
@Tag("DDB-1")
@Tag("DDB-9")
class ServiceModelIT {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Pattern AWS_ONLY =
      Pattern.compile("GlobalTable|Replica|Kinesis|ContributorInsights");

  /** Members of a description that belong to unsupported features, or that other tests cover. */
  private static final Pattern NOT_DESCRIBED =
      Pattern.compile(
          "^(GlobalTable|Replicas|MultiRegion|Disassociation|ArchivalSummary)"
              + "|InaccessibleEncryptionDateTime|RestoreSummary|Backfilling");

  private static ServerProcess server;
  private static RawClient raw;

  @BeforeAll
  static void start(@TempDir Path data) throws Exception {
    Path etc = Files.createDirectories(data.resolve("etc"));
    Files.writeString(etc.resolve("stillpoint.cfg"), "encryptedAtRest=true");
    Files.write(
        etc.resolve("io.stillpoint.sqlite-local.cfg"), FelixServer.localConfig("memory=true"));
    server =
        ServerProcess.start(
            data, List.of("sh", "-c", "exec \"$@\" --instant-tables", "sh"), Map.of());
    raw = new RawClient(server.endpoint());
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  /**
   * Runs the steps in table-settings.json. Each sends the members under "echoed" and "sent", and
   * expects those under "echoed" and "described" from DescribeTable, where null means absent.
   */
  @Test
  void storesOrRejectsEveryTableMember() throws Exception {
    Set<String> seen = new HashSet<>();
    Map<String, ObjectNode> valid = new HashMap<>();
    for (JsonNode step :
        JSON.readTree(Path.of("src/test/resources/table-settings.json").toFile())) {
      String operation = step.get("operation").asText();
      ObjectNode request = step.get("echoed").deepCopy();
      request.setAll((ObjectNode) step.get("sent"));
      ok(operation, request);
      JsonNode table = ok("DescribeTable", request).get("Table");
      assertContains(step.get("echoed"), table);
      assertContains(step.get("described"), table);
      addPaths(operation, request, seen);
      addPaths("Table", table, seen);
      valid.put(operation, request);
      if (request.has("Tags")) {
        assertEquals(
            request.get("Tags"),
            ok("ListTagsOfResource", Map.of("ResourceArn", table.get("TableArn"))).get("Tags"));
      }
    }

    for (String operation : valid.keySet()) {
      for (Leaf leaf : ServiceModel.leaves(ServiceModel.requests().get(operation))) {
        if (!seen.contains(operation + "." + leaf.path())) {
          ObjectNode request =
              valid.get(operation).deepCopy().setAll((ObjectNode) JSON.readTree(leaf.mistyped()));
          String response = raw.send(operation, request.toString()).body();
          assertTrue(isRejectedByName(leaf, response), leaf.path() + ": " + response);
        }
      }
    }
    assertEquals(
        List.of(),
        ServiceModel.leaves(TableDescription.builder()).stream()
            .map(Leaf::path)
            .filter(path -> !seen.contains("Table." + path) && !NOT_DESCRIBED.matcher(path).find())
            .toList(),
        "never described");
  }

  /** An unknown member is ignored, so a type error shows that the server knows the member. */
  @Test
  void knowsEveryMemberOfSupportedOperations() throws Exception {
    List<String> ignored = new ArrayList<>();
    for (Map.Entry<String, SdkPojo> request : ServiceModel.requests().entrySet()) {
      String operation = request.getKey();
      if (!status(operation).equals("Supported")) {
        continue;
      }
      for (Leaf leaf : ServiceModel.leaves(request.getValue())) {
        String response = raw.send(operation, leaf.mistyped()).body();
        if (!response.contains("#SerializationException") && !isRejectedByName(leaf, response)) {
          ignored.add(operation + "." + leaf.path());
        }
      }
    }
    assertEquals(List.of(), ignored);
  }

  @Test
  void completesTableOperationsBeforeResponding() {
    try (DynamoDbClient client = SharedServer.client(server.endpoint())) {
      for (int round = 0; round < 2; round++) {
        TableDescription created =
            client
                .createTable(t ->
                    t.tableName("instant")
                        .billingMode("PAY_PER_REQUEST")
                        .attributeDefinitions(TestTable.attribute("pk", ScalarAttributeType.S))
                        .keySchema(TestTable.hash("pk")))
                .tableDescription();
        assertEquals("ACTIVE", created.tableStatusAsString());
        client.putItem(p -> p.tableName("instant").item(TestTable.key("a")));
        client.deleteTable(t -> t.tableName("instant"));
      }
    }
  }

  @Test
  @Tag("BKP-4")
  void restoresEncryptionSettingUnlessOverridden() {
    try (DynamoDbClient client = SharedServer.client(server.endpoint())) {
      TableDescription source =
          client
              .createTable(t ->
                  t.tableName("encrypted")
                      .billingMode("PAY_PER_REQUEST")
                      .attributeDefinitions(TestTable.attribute("pk", ScalarAttributeType.S))
                      .keySchema(TestTable.hash("pk"))
                      .sseSpecification(s -> s.sseType("KMS").kmsMasterKeyId("alias/mine")))
              .tableDescription();
      String arn =
          client
              .createBackup(b -> b.tableName("encrypted").backupName("first"))
              .backupDetails()
              .backupArn();
      Waits.until(
          "the backup is AVAILABLE",
          () ->
              client
                  .describeBackup(b -> b.backupArn(arn))
                  .backupDescription()
                  .backupDetails()
                  .backupStatusAsString()
                  .equals("AVAILABLE"));
      client.restoreTableFromBackup(r -> r.backupArn(arn).targetTableName("kept"));
      client.restoreTableFromBackup(r ->
          r.backupArn(arn)
              .targetTableName("plain")
              .sseSpecificationOverride(s -> s.enabled(false)));
      assertEquals(
          source.sseDescription(),
          client.describeTable(t -> t.tableName("kept")).table().sseDescription());
      assertNull(client.describeTable(t -> t.tableName("plain")).table().sseDescription());
    }
  }

  @Test
  void operationsPageMatchesServer() throws Exception {
    StringBuilder table = new StringBuilder("| Operation | Status |\n| --- | --- |\n");
    for (String operation : ServiceModel.requests().keySet()) {
      table.append("| ").append(operation).append(" | ").append(status(operation)).append(" |\n");
    }
    Path page = SourceTree.ROOT.resolve("docs/api/operations.md");
    String text = Files.readString(page);
    String expected = text.substring(0, text.indexOf("| Operation |")) + table;
    if (Boolean.getBoolean("stillpoint.regenerate")) {
      Files.writeString(page, expected);
    }
    assertEquals(
        expected, Files.readString(page), "run this test with -Dstillpoint.regenerate=true");
  }

  private static String status(String operation) throws Exception {
    String arn = "arn:aws:dynamodb:us-east-1:000000000000:table/absent";
    String response =
        raw.send(
                operation,
                JSON.writeValueAsString(
                    Map.of("TableName", "absent", "GlobalTableName", "absent", "ResourceArn", arn)))
            .body();
    if (response.contains("#UnknownOperationException")) {
      assertTrue(response.contains(operation), "rejected by name: " + operation);
      return "Not implemented";
    }
    if (AWS_ONLY.matcher(operation).find()) {
      return isRejected(operation) ? "AWS only: rejected" : "AWS only: reports off";
    }
    return "Supported";
  }

  /** Tries to turn a feature on for a table that exists. */
  private static boolean isRejected(String operation) throws Exception {
    String request =
        """
        {"TableName":"present","GlobalTableName":"present","ContributorInsightsAction":"ENABLE",
        "StreamArn":"arn:aws:kinesis:us-east-1:000000000000:stream/changes",
        "BillingMode":"PAY_PER_REQUEST","KeySchema":[{"AttributeName":"k","KeyType":"HASH"}],
        "AttributeDefinitions":[{"AttributeName":"k","AttributeType":"S"}]}
        """;
    raw.send("CreateTable", request);
    String response = raw.send(operation, request).body();
    return response.contains(operation) && response.contains("is not supported");
  }

  private static boolean isRejectedByName(Leaf leaf, String response) {
    return Arrays.stream(leaf.path().split("\\."))
        .anyMatch(member -> response.contains(member + " is not supported"));
  }

  private static JsonNode ok(String operation, Object request) throws Exception {
    HttpResponse<String> response = raw.send(operation, JSON.writeValueAsString(request));
    assertEquals(200, response.statusCode(), () -> request + ": " + response.body());
    return JSON.readTree(response.body());
  }

  private static void assertContains(JsonNode expected, JsonNode actual) {
    if (expected.isObject()) {
      expected
          .properties()
          .forEach(member -> assertContains(member.getValue(), actual.path(member.getKey())));
    } else if (expected.isArray()) {
      assertEquals(expected.size(), actual.size(), actual::toString);
      for (int i = 0; i < expected.size(); i++) {
        assertContains(expected.get(i), actual.get(i));
      }
    } else {
      assertEquals(expected.isNull() ? JSON.missingNode() : expected, actual);
    }
  }

  private static void addPaths(String path, JsonNode node, Set<String> paths) {
    paths.add(path);
    if (node.isArray()) {
      node.forEach(element -> addPaths(path, element, paths));
    }
    node.properties()
        .forEach(member -> addPaths(path + "." + member.getKey(), member.getValue(), paths));
  }
}
