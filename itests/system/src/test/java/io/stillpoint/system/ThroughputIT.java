package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.CreateTableRequest;
import software.amazon.awssdk.services.dynamodb.model.DescribeTableRequest;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndexDescription;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndexUpdate;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.OnDemandThroughput;
import software.amazon.awssdk.services.dynamodb.model.ProvisionedThroughput;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import software.amazon.awssdk.services.dynamodb.model.UpdateGlobalSecondaryIndexAction;
import software.amazon.awssdk.services.dynamodb.model.UpdateTableRequest;

/** Tests that OnDemandThroughput and WarmThroughput are stored for tables and global indexes. */
@Tag("DDB-1")
@ExtendWith(SharedServer.class)
class ThroughputIT {
  private static final KeySchemaElement KEY =
      KeySchemaElement.builder().attributeName("pk").keyType("HASH").build();

  private final DynamoDbClient client;
  private final String name = "throughput-" + UUID.randomUUID();

  ThroughputIT(DynamoDbClient client) {
    this.client = client;
  }

  @AfterEach
  void deleteTable() {
    client.deleteTable(t -> t.tableName(name));
  }

  @Test
  void reportsDefaultsForOnDemandTable() {
    TableDescription table = create(t -> {}, i -> {});
    assertEquals(List.of(12_000L, 4_000L, "ACTIVE"), warm(table));
    assertEquals(List.of(12_000L, 4_000L, "ACTIVE"), warm(index(table)));
    assertNull(table.onDemandThroughput());
    assertNull(index(table).onDemandThroughput());
  }

  @Test
  void storesSettingsAndMergesPartialUpdates() {
    TableDescription table =
        create(
            t ->
                t.onDemandThroughput(maximum(100L, 200L))
                    .warmThroughput(w -> w.readUnitsPerSecond(13_000L)),
            i ->
                i.onDemandThroughput(maximum(30L, null))
                    .warmThroughput(w -> w.writeUnitsPerSecond(5_000L)));
    assertEquals(maximum(100L, 200L), table.onDemandThroughput());
    assertEquals(List.of(13_000L, 4_000L, "ACTIVE"), warm(table));
    assertEquals(maximum(30L, null), index(table).onDemandThroughput());
    assertEquals(List.of(12_000L, 5_000L, "ACTIVE"), warm(index(table)));

    GlobalSecondaryIndexUpdate change =
        indexUpdate(i ->
            i.onDemandThroughput(maximum(null, 40L))
                .warmThroughput(w -> w.readUnitsPerSecond(14_000L)));
    table =
        update(t ->
            t.onDemandThroughput(maximum(-1L, null))
                .warmThroughput(w -> w.writeUnitsPerSecond(6_000L))
                .globalSecondaryIndexUpdates(change));
    assertEquals(maximum(null, 200L), table.onDemandThroughput());
    assertEquals(List.of(13_000L, 6_000L, "ACTIVE"), warm(table));
    assertEquals(maximum(30L, 40L), index(table).onDemandThroughput());
    assertEquals(List.of(14_000L, 5_000L, "ACTIVE"), warm(index(table)));

    assertRejected(
        "decreasing WarmThroughput", t -> t.warmThroughput(w -> w.readUnitsPerSecond(12_500L)));
    assertRejected("MaxReadRequestUnits", t -> t.onDemandThroughput(maximum(0L, null)));
  }

  @Test
  void clearsOnDemandLimitsWhenSwitchingToProvisioned() {
    create(
        t -> t.onDemandThroughput(maximum(100L, 200L)), i -> i.onDemandThroughput(maximum(1L, 2L)));
    ProvisionedThroughput units =
        ProvisionedThroughput.builder().readCapacityUnits(5L).writeCapacityUnits(7L).build();
    Consumer<UpdateTableRequest.Builder> provision =
        t -> t.billingMode("PROVISIONED").provisionedThroughput(units);
    GlobalSecondaryIndexUpdate warmOnly =
        indexUpdate(i -> i.warmThroughput(w -> w.readUnitsPerSecond(13_000L)));
    assertRejected(
        "must be specified for index",
        provision.andThen(t -> t.globalSecondaryIndexUpdates(warmOnly)));

    GlobalSecondaryIndexUpdate change = indexUpdate(i -> i.provisionedThroughput(units));
    TableDescription table = update(provision.andThen(t -> t.globalSecondaryIndexUpdates(change)));
    assertNull(table.onDemandThroughput());
    assertNull(index(table).onDemandThroughput());
    assertEquals(List.of(5L, 7L, "ACTIVE"), warm(table));
    assertRejected("BillingMode is PROVISIONED", t -> t.onDemandThroughput(maximum(1L, 1L)));
  }

  private TableDescription create(
      Consumer<CreateTableRequest.Builder> table, Consumer<GlobalSecondaryIndex.Builder> index) {
    AttributeDefinition attribute =
        AttributeDefinition.builder().attributeName("pk").attributeType("S").build();
    GlobalSecondaryIndex global =
        GlobalSecondaryIndex.builder()
            .indexName("global")
            .keySchema(KEY)
            .projection(p -> p.projectionType("ALL"))
            .applyMutation(index)
            .build();
    client.createTable(
        table.andThen(t ->
            t.tableName(name)
                .billingMode("PAY_PER_REQUEST")
                .attributeDefinitions(attribute)
                .keySchema(KEY)
                .globalSecondaryIndexes(global)));
    return awaitActive();
  }

  private TableDescription update(Consumer<UpdateTableRequest.Builder> request) {
    client.updateTable(request.andThen(t -> t.tableName(name)));
    return awaitActive();
  }

  private void assertRejected(String reason, Consumer<UpdateTableRequest.Builder> request) {
    DynamoDbException error = assertThrows(DynamoDbException.class, () -> update(request));
    assertEquals("ValidationException", error.awsErrorDetails().errorCode());
    assertTrue(error.getMessage().contains(reason), error.getMessage());
  }

  private TableDescription awaitActive() {
    DescribeTableRequest request = DescribeTableRequest.builder().tableName(name).build();
    client.waiter().waitUntilTableExists(request, Waits.fastPolling());
    return client.describeTable(request).table();
  }

  private static GlobalSecondaryIndexUpdate indexUpdate(
      Consumer<UpdateGlobalSecondaryIndexAction.Builder> action) {
    return GlobalSecondaryIndexUpdate.builder()
        .update(action.andThen(i -> i.indexName("global")))
        .build();
  }

  private static OnDemandThroughput maximum(Long read, Long write) {
    return OnDemandThroughput.builder()
        .maxReadRequestUnits(read)
        .maxWriteRequestUnits(write)
        .build();
  }

  private static GlobalSecondaryIndexDescription index(TableDescription table) {
    return table.globalSecondaryIndexes().get(0);
  }

  private static List<Object> warm(TableDescription table) {
    var warm = table.warmThroughput();
    return List.of(warm.readUnitsPerSecond(), warm.writeUnitsPerSecond(), warm.statusAsString());
  }

  private static List<Object> warm(GlobalSecondaryIndexDescription index) {
    var warm = index.warmThroughput();
    return List.of(warm.readUnitsPerSecond(), warm.writeUnitsPerSecond(), warm.statusAsString());
  }
}
