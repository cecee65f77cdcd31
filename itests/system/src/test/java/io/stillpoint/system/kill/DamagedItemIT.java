package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromN;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import io.stillpoint.system.Waits;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.InternalServerErrorException;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;

/** Changes one byte of an item in PostgreSQL, and follows docs/operating/verification.md. */
@Tag("OPS-28")
class DamagedItemIT {
  private static final Map<String, AttributeValue> KEY = Map.of("id", fromS("7"));
  private static final Map<String, AttributeValue> ITEM =
      Map.of("id", fromS("7"), "total", fromN("100"));

  @Test
  void refusesItemUntilItIsTakenFromBackup(@TempDir Path data) throws Exception {
    try (UrlServers servers = new UrlServers()) {
      String url = servers.newDatabase();
      ServerProcess server = servers.start(data, url);
      try (DynamoDbClient sdk = Workloads.connect(server)) {
        sdk.createTable(r ->
            r.tableName("Orders")
                .billingMode(BillingMode.PAY_PER_REQUEST)
                .attributeDefinitions(
                    AttributeDefinition.builder().attributeName("id").attributeType("S").build())
                .keySchema(KeySchemaElement.builder().attributeName("id").keyType("HASH").build()));
        Waits.until(
            "the table is active",
            () ->
                sdk.describeTable(r -> r.tableName("Orders")).table().tableStatus()
                    == TableStatus.ACTIVE);
        sdk.putItem(r -> r.tableName("Orders").item(ITEM));
        server.command("backup:create Orders --name good");
        UrlServers.query(
            url,
            "UPDATE %s SET v = overlay(v PLACING '9' FROM position('100' IN v)) RETURNING 1"
                .formatted(UrlServers.itemsRelation(url, "Orders")));

        assertThrows(InternalServerErrorException.class, () -> read(sdk, "Orders"));
        assertContains(server.shell("health:check"), "has a damaged item");
        assertContains(server.shell("backup:create Orders"), "is damaged");
        assertContains(
            server.shell("snapshot:export Orders " + data.resolve("export")), "is damaged");
        assertContains(server.shell("table:verify Orders"), "Damaged item: {\"id\":{\"S\":\"7\"}}");

        String relation = UrlServers.itemsRelation(url, "Orders");
        for (int length : List.of(6, 0)) {
          UrlServers.query(
              url, "UPDATE %s SET v = substr(v, 1, %d) RETURNING 1".formatted(relation, length));
          assertEquals(1, failingSegments(sdk, 2));
          // So many segments are read through an index.
          assertEquals(1, failingSegments(sdk, 8));
        }

        server.command("backup:restore good Restored");
        server.command("table:verify Orders --delete-damaged --repair");
        sdk.putItem(r -> r.tableName("Orders").item(read(sdk, "Restored")));
        assertEquals(ITEM, read(sdk, "Orders"));
        assertContains(server.shell("health:check"), "No known damage");
      }
    }
  }

  private static Map<String, AttributeValue> read(DynamoDbClient sdk, String table) {
    return sdk.getItem(r -> r.tableName(table).key(KEY).consistentRead(true)).item();
  }

  private static long failingSegments(DynamoDbClient sdk, int total) {
    long failing = 0;
    for (int i = 0; i < total; i++) {
      int segment = i;
      try {
        assertEquals(
            0, sdk.scan(r -> r.tableName("Orders").segment(segment).totalSegments(total)).count());
      } catch (InternalServerErrorException e) {
        failing++;
      }
    }
    return failing;
  }

  private static void assertContains(String output, String expected) {
    assertTrue(output.contains(expected), output);
  }
}
