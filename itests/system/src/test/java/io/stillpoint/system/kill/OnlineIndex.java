package io.stillpoint.system.kill;

import io.stillpoint.tck.history.check.TableModel;
import io.stillpoint.tck.history.check.TableModel.IndexModel;
import io.stillpoint.tck.history.load.WorkloadSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.CreateGlobalSecondaryIndexAction;
import software.amazon.awssdk.services.dynamodb.model.DeleteGlobalSecondaryIndexAction;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndexUpdate;
import software.amazon.awssdk.services.dynamodb.model.IndexStatus;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.Projection;
import software.amazon.awssdk.services.dynamodb.model.ProjectionType;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;

/** Adds and drops global indexes on a workload's table. */
public final class OnlineIndex {
  private OnlineIndex() {}

  /** Returns the table model extended by the index. */
  static TableModel with(TableModel table, String index) {
    return with(table, index, WorkloadSchema.GLOBAL_HASH);
  }

  private static TableModel with(TableModel table, String index, String hashKey) {
    List<IndexModel> indexes = new ArrayList<>(table.indexes());
    indexes.add(new IndexModel(index, Map.of(hashKey, "S"), null));
    return new TableModel(table.name(), table.hash(), table.range(), indexes);
  }

  /**
   * Adds an index on a string attribute, waits until it is ACTIVE, and returns the extended model.
   */
  public static TableModel addAndAwait(
      ServerProcess server, TableModel table, String index, String hashKey) throws Exception {
    add(server, table, index, hashKey);
    awaitTable(
        server,
        table.name(),
        t -> status(t, index) == IndexStatus.ACTIVE && t.tableStatus() == TableStatus.ACTIVE);
    return with(table, index, hashKey);
  }

  /** Adds an index without waiting for its backfill. */
  static void add(ServerProcess server, TableModel table, String index) {
    add(server, table, index, WorkloadSchema.GLOBAL_HASH);
  }

  private static void add(ServerProcess server, TableModel table, String index, String hashKey) {
    CreateGlobalSecondaryIndexAction create =
        CreateGlobalSecondaryIndexAction.builder()
            .indexName(index)
            .keySchema(
                KeySchemaElement.builder().attributeName(hashKey).keyType(KeyType.HASH).build())
            .projection(Projection.builder().projectionType(ProjectionType.ALL).build())
            .build();
    AttributeDefinition hash =
        AttributeDefinition.builder()
            .attributeName(hashKey)
            .attributeType(ScalarAttributeType.S)
            .build();
    update(server, table, hash, GlobalSecondaryIndexUpdate.builder().create(create).build());
  }

  /** Drops an index and waits until the table is ACTIVE without it. */
  static void drop(ServerProcess server, TableModel table, String index) throws Exception {
    DeleteGlobalSecondaryIndexAction delete =
        DeleteGlobalSecondaryIndexAction.builder().indexName(index).build();
    update(server, table, null, GlobalSecondaryIndexUpdate.builder().delete(delete).build());
    awaitTable(
        server,
        table.name(),
        t -> status(t, index) == null && t.tableStatus() == TableStatus.ACTIVE);
  }

  private static void update(
      ServerProcess server,
      TableModel table,
      AttributeDefinition attribute,
      GlobalSecondaryIndexUpdate change) {
    try (DynamoDbClient sdk = Workloads.connect(server)) {
      sdk.updateTable(u -> {
        u.tableName(table.name()).globalSecondaryIndexUpdates(change);
        if (attribute != null) {
          u.attributeDefinitions(attribute);
        }
      });
    }
  }

  /** Returns the index's status, or null if it does not exist. */
  static IndexStatus status(TableDescription table, String index) {
    return table.globalSecondaryIndexes().stream()
        .filter(i -> i.indexName().equals(index))
        .map(i -> i.indexStatus())
        .findFirst()
        .orElse(null);
  }

  /** Polls DescribeTable until the predicate holds. */
  static void awaitTable(ServerProcess server, String table, Predicate<TableDescription> state)
      throws Exception {
    try (DynamoDbClient sdk = Workloads.connect(server)) {
      Workloads.await(
          "the expected state of table " + table,
          () -> state.test(sdk.describeTable(d -> d.tableName(table)).table()));
    }
  }
}
