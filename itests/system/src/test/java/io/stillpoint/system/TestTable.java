package io.stillpoint.system;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.waiters.Waiter;
import software.amazon.awssdk.core.waiters.WaiterAcceptor;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.CreateTableRequest;
import software.amazon.awssdk.services.dynamodb.model.DescribeTableResponse;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.LocalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.Projection;
import software.amazon.awssdk.services.dynamodb.model.QueryRequest;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;

/** A table owned by one test, with shorthand for building items and schemas. */
record TestTable(DynamoDbClient client, String name) {
  static final Projection KEYS_ONLY = Projection.builder().projectionType("KEYS_ONLY").build();

  /** Creates a table with the string partition key {@code pk} and waits until it is ACTIVE. */
  static TestTable withHashKey(DynamoDbClient client, String name) {
    return create(
        client,
        CreateTableRequest.builder()
            .tableName(name)
            .attributeDefinitions(attribute("pk", ScalarAttributeType.S))
            .keySchema(hash("pk"))
            .build());
  }

  /**
   * Creates a table with the string partition key {@code pk} and the sort key {@code sk}, and waits
   * until it is ACTIVE.
   */
  static TestTable withSortKey(DynamoDbClient client, String name, ScalarAttributeType sortType) {
    return create(
        client,
        CreateTableRequest.builder()
            .tableName(name)
            .attributeDefinitions(attribute("pk", ScalarAttributeType.S), attribute("sk", sortType))
            .keySchema(hash("pk"), range("sk"))
            .build());
  }

  static TestTable create(DynamoDbClient client, CreateTableRequest request) {
    client.createTable(request.toBuilder().billingMode(BillingMode.PAY_PER_REQUEST).build());
    TestTable table = new TestTable(client, request.tableName());
    table.await(description -> description.tableStatus() == TableStatus.ACTIVE);
    return table;
  }

  /** Polls DescribeTable until the predicate holds, and fails on timeout. */
  void await(Predicate<TableDescription> state) {
    Waiter<DescribeTableResponse> waiter =
        Waiter.builder(DescribeTableResponse.class)
            .addAcceptor(WaiterAcceptor.successOnResponseAcceptor(r -> state.test(r.table())))
            .addAcceptor(WaiterAcceptor.retryOnResponseAcceptor(r -> true))
            .overrideConfiguration(Waits.fastPolling())
            .build();
    waiter.run(() -> client.describeTable(d -> d.tableName(name)));
  }

  void put(Map<String, AttributeValue> item) {
    client.putItem(p -> p.tableName(name).item(item));
  }

  /** Reads an item consistently. Returns an empty map if it does not exist. */
  Map<String, AttributeValue> get(Map<String, AttributeValue> key) {
    return client.getItem(g -> g.tableName(name).key(key).consistentRead(true)).item();
  }

  /** Returns all items of a partition in response order. */
  List<Map<String, AttributeValue>> partition(String pk) {
    return client.queryPaginator(query("pk = :pk", Map.of(":pk", s(pk))).build()).items().stream()
        .toList();
  }

  QueryRequest.Builder query(String condition, Map<String, AttributeValue> values) {
    return QueryRequest.builder()
        .tableName(name)
        .keyConditionExpression(condition)
        .expressionAttributeValues(values);
  }

  List<Map<String, AttributeValue>> scan() {
    return client.scanPaginator(s -> s.tableName(name).consistentRead(true)).items().stream()
        .toList();
  }

  static AttributeValue s(String value) {
    return AttributeValue.fromS(value);
  }

  static AttributeValue n(String value) {
    return AttributeValue.fromN(value);
  }

  static AttributeValue n(long value) {
    return AttributeValue.fromN(Long.toString(value));
  }

  static AttributeValue b(int... bytes) {
    byte[] value = new byte[bytes.length];
    for (int i = 0; i < bytes.length; i++) {
      value[i] = (byte) bytes[i];
    }
    return AttributeValue.fromB(SdkBytes.fromByteArray(value));
  }

  /** Returns a key for a table without a sort key. */
  static Map<String, AttributeValue> key(String pk) {
    return Map.of("pk", s(pk));
  }

  /** Returns a key for a table with a sort key. */
  static Map<String, AttributeValue> key(String pk, AttributeValue sk) {
    return Map.of("pk", s(pk), "sk", sk);
  }

  /** Returns a copy of the item with one more attribute. */
  static Map<String, AttributeValue> with(
      Map<String, AttributeValue> item, String name, AttributeValue value) {
    Map<String, AttributeValue> more = new TreeMap<>(item);
    more.put(name, value);
    return more;
  }

  static List<AttributeValue> column(List<Map<String, AttributeValue>> items, String name) {
    return items.stream().map(item -> item.get(name)).toList();
  }

  static AttributeDefinition attribute(String name, ScalarAttributeType type) {
    return AttributeDefinition.builder().attributeName(name).attributeType(type).build();
  }

  static KeySchemaElement hash(String name) {
    return KeySchemaElement.builder().attributeName(name).keyType(KeyType.HASH).build();
  }

  static KeySchemaElement range(String name) {
    return KeySchemaElement.builder().attributeName(name).keyType(KeyType.RANGE).build();
  }

  static GlobalSecondaryIndex global(String name, Projection projection, KeySchemaElement... keys) {
    return GlobalSecondaryIndex.builder()
        .indexName(name)
        .keySchema(keys)
        .projection(projection)
        .build();
  }

  static LocalSecondaryIndex local(String name, Projection projection, KeySchemaElement... keys) {
    return LocalSecondaryIndex.builder()
        .indexName(name)
        .keySchema(keys)
        .projection(projection)
        .build();
  }
}
