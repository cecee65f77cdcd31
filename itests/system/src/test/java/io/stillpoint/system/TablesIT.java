package io.stillpoint.system;

import static io.stillpoint.system.Clients.retryOn503;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.DescribeTableRequest;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.Endpoint;
import software.amazon.awssdk.services.dynamodb.model.GlobalTableNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.PolicyNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.ResourceInUseException;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;

/** Tests the table lifecycle through the SDK. */
@Tag("DDB-1")
@ExtendWith(SharedServer.class)
class TablesIT {
  private final DynamoDbClient client;

  TablesIT(DynamoDbClient client) {
    this.client = client;
  }

  @Test
  void describeEndpointsReturnsAddressUsedByClient() {
    assertEquals(
        List.of(
            client.serviceClientConfiguration().endpointOverride().orElseThrow().getAuthority()),
        client.describeEndpoints(e -> {}).endpoints().stream().map(Endpoint::address).toList());
  }

  private TableDescription create(String name) {
    AttributeDefinition pk =
        AttributeDefinition.builder()
            .attributeName("pk")
            .attributeType(ScalarAttributeType.S)
            .build();
    KeySchemaElement hash =
        KeySchemaElement.builder().attributeName("pk").keyType(KeyType.HASH).build();
    return client
        .createTable(t ->
            t.tableName(name)
                .billingMode(BillingMode.PAY_PER_REQUEST)
                .attributeDefinitions(pk)
                .keySchema(hash))
        .tableDescription();
  }

  @Test
  void createsDescribesListsAndDeletesTable() {
    TableDescription created = create("tables-life");
    assertEquals(TableStatus.CREATING, created.tableStatus());
    TableDescription active =
        client
            .waiter()
            .waitUntilTableExists(
                DescribeTableRequest.builder().tableName("tables-life").build(),
                Waits.fastPolling())
            .matched()
            .response()
            .orElseThrow()
            .table();
    assertEquals(TableStatus.ACTIVE, active.tableStatus());
    assertEquals(created.tableId(), active.tableId());
    assertEquals("arn:aws:dynamodb:us-east-1:000000000000:table/tables-life", active.tableArn());
    assertTrue(client.listTablesPaginator().tableNames().stream().anyMatch("tables-life"::equals));
    assertThrows(ResourceInUseException.class, () -> create("tables-life"));

    TableDescription deleting =
        client.deleteTable(t -> t.tableName("tables-life")).tableDescription();
    assertEquals(TableStatus.DELETING, deleting.tableStatus());
    client
        .waiter()
        .waitUntilTableNotExists(
            DescribeTableRequest.builder().tableName("tables-life").build(), Waits.fastPolling());
    assertThrows(
        ResourceNotFoundException.class,
        () -> client.describeTable(t -> t.tableName("tables-life")));
  }

  @Test
  @Tag("DDB-6")
  void keepsConcurrentTagChanges() throws Exception {
    String arn = createActive("tables-tags");
    Clients.runConcurrently(
        3,
        i ->
            retryOn503(() ->
                client.tagResource(r -> r.resourceArn(arn).tags(List.of(tag("k" + i, "v"))))));
    retryOn503(() -> client.tagResource(r -> r.resourceArn(arn).tags(tag("k1", ""))));
    retryOn503(() -> client.untagResource(r -> r.resourceArn(arn).tagKeys("k2", "absent")));
    var tooMany = IntStream.range(0, 49).mapToObj(i -> tag("more" + i, "")).toList();
    assertEquals(
        400,
        assertThrows(
                DynamoDbException.class,
                () -> retryOn503(() -> client.tagResource(r -> r.resourceArn(arn).tags(tooMany))))
            .statusCode());

    assertEquals(
        List.of(tag("k0", "v"), tag("k1", "")),
        client.listTagsOfResource(r -> r.resourceArn(arn)).tags());
    assertThrows(
        ResourceNotFoundException.class,
        () -> client.listTagsOfResource(r -> r.resourceArn(arn + "-absent")));
  }

  @Test
  void reportsAwsOnlyFeaturesAsOff() {
    String arn = createActive("tables-aws");
    assertEquals(
        "DISABLED",
        client
            .describeContributorInsights(r -> r.tableName(arn))
            .contributorInsightsStatusAsString());
    assertEquals(
        List.of(),
        client
            .describeKinesisStreamingDestination(r -> r.tableName(arn))
            .kinesisDataStreamDestinations());
    assertEquals(List.of(), client.listGlobalTables().globalTables());
    assertThrows(
        GlobalTableNotFoundException.class,
        () -> client.describeGlobalTable(r -> r.globalTableName("tables-aws")));
    assertThrows(
        PolicyNotFoundException.class, () -> client.getResourcePolicy(r -> r.resourceArn(arn)));
  }

  private String createActive(String name) {
    TestTable.withHashKey(client, name);
    return client.describeTable(r -> r.tableName(name)).table().tableArn();
  }

  private static software.amazon.awssdk.services.dynamodb.model.Tag tag(String key, String value) {
    return software.amazon.awssdk.services.dynamodb.model.Tag.builder()
        .key(key)
        .value(value)
        .build();
  }
}
