package io.stillpoint.tck.history.load;

import io.stillpoint.tck.history.check.Dump;
import io.stillpoint.tck.history.check.TableModel;
import io.stillpoint.tck.history.check.TableModel.IndexModel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.LocalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.ProjectionType;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.ScanRequest;
import software.amazon.awssdk.services.dynamodb.model.ScanResponse;

/** Creates the workload's table and dumps its final contents. */
public final class SdkTable {
  private SdkTable() {}

  /** Creates a table with the {@link WorkloadSchema} and waits until it is ACTIVE. */
  public static TableModel create(DynamoDbClient sdk, String name, Duration timeout) {
    return create(sdk, name, WorkloadSchema.HASH, WorkloadSchema.RANGE, timeout);
  }

  /** Creates the same table with other names for its two key attributes. */
  public static TableModel create(
      DynamoDbClient sdk, String name, String hash, String range, Duration timeout) {
    sdk.createTable(r ->
        r.tableName(name)
            .billingMode(BillingMode.PAY_PER_REQUEST)
            .attributeDefinitions(
                attribute(hash, ScalarAttributeType.S),
                attribute(range, ScalarAttributeType.S),
                attribute(WorkloadSchema.VALUE, ScalarAttributeType.S),
                attribute(WorkloadSchema.GLOBAL_HASH, ScalarAttributeType.S),
                attribute(WorkloadSchema.LOCAL_RANGE, ScalarAttributeType.N))
            .keySchema(keys(hash, range))
            .globalSecondaryIndexes(
                GlobalSecondaryIndex.builder()
                    .indexName(WorkloadSchema.GLOBAL_INDEX)
                    .keySchema(keys(WorkloadSchema.GLOBAL_HASH, WorkloadSchema.VALUE))
                    .projection(p -> p.projectionType(ProjectionType.ALL))
                    .build())
            .localSecondaryIndexes(
                LocalSecondaryIndex.builder()
                    .indexName(WorkloadSchema.LOCAL_INDEX)
                    .keySchema(keys(hash, WorkloadSchema.LOCAL_RANGE))
                    .projection(p ->
                        p.projectionType(ProjectionType.INCLUDE)
                            .nonKeyAttributes(WorkloadSchema.VALUE))
                    .build()));
    Duration pollInterval = Duration.ofMillis(50);
    try (var waiter =
        software.amazon.awssdk.services.dynamodb.waiters.DynamoDbWaiter.builder()
            .client(sdk)
            .overrideConfiguration(c ->
                c.waitTimeout(timeout)
                    .maxAttempts((int) Math.max(1, timeout.dividedBy(pollInterval)))
                    .backoffStrategyV2(BackoffStrategy.fixedDelayWithoutJitter(pollInterval)))
            .build()) {
      waiter.waitUntilTableExists(r -> r.tableName(name));
    }
    return new TableModel(name, hash, range, WorkloadSchema.model(name).indexes());
  }

  /**
   * Scans the table and all of its indexes. Call this only when no client is active and the global
   * indexes have caught up.
   */
  public static Dump dump(DynamoDbClient sdk, TableModel table) {
    long start = System.nanoTime();
    List<Map<String, String>> items = scan(sdk, table, "", true);
    Map<String, List<Map<String, String>>> indexes = new HashMap<>();
    for (IndexModel index : table.indexes()) {
      // A consistent read of a global index is a validation error.
      indexes.put(index.name(), scan(sdk, table, index.name(), false));
    }
    return new Dump(table, items, indexes, start, System.nanoTime());
  }

  private static List<Map<String, String>> scan(
      DynamoDbClient sdk, TableModel table, String index, boolean consistent) {
    ScanRequest.Builder request =
        ScanRequest.builder()
            .tableName(table.name())
            .indexName(index.isEmpty() ? null : index)
            .consistentRead(consistent);
    List<Map<String, String>> items = new ArrayList<>();
    Map<String, AttributeValue> startKey = null;
    do {
      ScanResponse page = sdk.scan(request.exclusiveStartKey(startKey).build());
      page.items().forEach(item -> items.add(SdkItems.encodeItem(item)));
      startKey = page.hasLastEvaluatedKey() ? page.lastEvaluatedKey() : null;
    } while (startKey != null);
    return items;
  }

  private static AttributeDefinition attribute(String name, ScalarAttributeType type) {
    return AttributeDefinition.builder().attributeName(name).attributeType(type).build();
  }

  private static List<KeySchemaElement> keys(String hash, String range) {
    return List.of(
        KeySchemaElement.builder().attributeName(hash).keyType(KeyType.HASH).build(),
        KeySchemaElement.builder().attributeName(range).keyType(KeyType.RANGE).build());
  }
}
