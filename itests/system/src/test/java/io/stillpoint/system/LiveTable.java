package io.stillpoint.system;

import static io.stillpoint.system.TestTable.attribute;
import static io.stillpoint.system.TestTable.b;
import static io.stillpoint.system.TestTable.n;
import static io.stillpoint.system.TestTable.s;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.DescribeTableRequest;
import software.amazon.awssdk.services.dynamodb.model.Projection;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;

/**
 * The source of a migration: a table with indexes, TTL and every type, and a client that writes.
 */
public final class LiveTable implements AutoCloseable {
  private final DynamoDbClient client;
  private final String name;
  private final int keys;
  private final Random random;
  private final boolean expiring;
  private volatile boolean stopped;
  private CompletableFuture<Void> writer = CompletableFuture.completedFuture(null);

  /** Creates and fills the table. {@code expiring} makes some writes expire within seconds. */
  public LiveTable(DynamoDbClient client, String name, int keys, boolean expiring) {
    this.client = client;
    this.name = name;
    this.keys = keys;
    this.expiring = expiring;
    long seed = Long.getLong("stillpoint.seed", System.nanoTime());
    System.out.println("LiveTable: -Dstillpoint.seed=" + seed);
    random = new Random(seed);
    Projection all = Projection.builder().projectionType("ALL").build();
    client.createTable(r ->
        r.tableName(name)
            .billingMode("PAY_PER_REQUEST")
            .attributeDefinitions(
                attribute("pk", ScalarAttributeType.B),
                attribute("sk", ScalarAttributeType.N),
                attribute("g", ScalarAttributeType.S))
            .keySchema(TestTable.hash("pk"), TestTable.range("sk"))
            .globalSecondaryIndexes(TestTable.global("global", all, TestTable.hash("g")))
            .localSecondaryIndexes(
                TestTable.local("local", all, TestTable.hash("pk"), TestTable.range("g")))
            .streamSpecification(
                stream -> stream.streamEnabled(true).streamViewType("NEW_AND_OLD_IMAGES")));
    client
        .waiter()
        .waitUntilTableExists(
            DescribeTableRequest.builder().tableName(name).build(), Waits.fastPolling());
    client.updateTimeToLive(
        r -> r.tableName(name).timeToLiveSpecification(t -> t.attributeName("t").enabled(true)));
    for (int from = 0; from < keys; from += 25) {
      List<TransactWriteItem> puts =
          IntStream.range(from, from + 25)
              .mapToObj(key ->
                  TransactWriteItem.builder()
                      .put(put -> put.tableName(name).item(item(key)))
                      .build())
              .toList();
      Clients.retryOn503(() -> client.transactWriteItems(r -> r.transactItems(puts)));
    }
  }

  /** Replaces some items with ones of almost 400 KB. */
  public void enlarge(int count) {
    for (int key = 0; key < count; key++) {
      Map<String, AttributeValue> item = new HashMap<>(key(key));
      item.put("text", s("x".repeat(400_000)));
      Clients.retryOn503(() -> client.putItem(r -> r.tableName(name).item(item)));
    }
  }

  private static Map<String, AttributeValue> key(int key) {
    return Map.of("pk", b(0, key % 97), "sk", n(key + ".5"));
  }

  private Map<String, AttributeValue> item(int key) {
    Map<String, AttributeValue> item = new HashMap<>(key(key));
    item.put("g", s("é" + random.nextInt(20)));
    item.put("n", n("-1234567890123456789012345678901234567.8"));
    item.put("ss", AttributeValue.fromSs(List.of("😀")));
    item.put("ns", AttributeValue.fromNs(List.of("0.25")));
    item.put("bs", AttributeValue.fromBs(List.of(b(255, 0).b())));
    item.put(
        "m",
        AttributeValue.fromM(
            Map.of(
                "l",
                AttributeValue.fromL(
                    List.of(
                        AttributeValue.fromNul(true),
                        AttributeValue.fromBool(false),
                        s(""),
                        b())))));
    item.put(
        "t",
        n(Instant.now().getEpochSecond() + (expiring && random.nextInt(10) == 0 ? 2 : 86_400)));
    return item;
  }

  /** Makes random puts, updates, deletes and transactions. */
  public void write(int count) {
    for (int i = 0; i < count; i++) {
      int key = random.nextInt(keys + keys / 5);
      Clients.retryOn503(() ->
          switch (random.nextInt(4)) {
            case 0 -> client.putItem(r -> r.tableName(name).item(item(key)));
            case 1 -> client.deleteItem(r -> r.tableName(name).key(key(key)));
            case 2 ->
                client.updateItem(r ->
                    r.tableName(name)
                        .key(key(key))
                        .updateExpression("ADD c :one SET g = :g")
                        .expressionAttributeValues(Map.of(":one", n(1), ":g", s("u" + key % 5))));
            default ->
                client.transactWriteItems(r ->
                    r.transactItems(
                        TransactWriteItem.builder()
                            .put(put -> put.tableName(name).item(item(key)))
                            .build(),
                        TransactWriteItem.builder()
                            .delete(delete -> delete.tableName(name).key(key(key + 1)))
                            .build()));
          });
    }
  }

  /** Writes about 50 times a second until {@link #close}. */
  public void keepWriting() {
    writer =
        CompletableFuture.runAsync(
            () -> {
              while (!stopped) {
                write(1);
                LockSupport.parkNanos(20_000_000);
              }
            },
            task -> new Thread(task, "source-writer").start());
  }

  /** Asserts that a table and its indexes equal this one's, apart from items that are expiring. */
  public void assertCopied(DynamoDbClient target, String copy) {
    for (String index : Arrays.asList(null, "global", "local")) {
      Set<Map<String, AttributeValue>> expected = scan(client, name, index);
      Set<Map<String, AttributeValue>> actual = scan(target, copy, index);
      assertFalse(expected.isEmpty());
      assertEquals(
          List.of(),
          Stream.concat(expected.stream(), actual.stream())
              .filter(item -> expected.contains(item) != actual.contains(item))
              .toList(),
          "differences in index " + index);
    }
  }

  private static Set<Map<String, AttributeValue>> scan(
      DynamoDbClient from, String table, String index) {
    long soon = Instant.now().getEpochSecond() + 3_600;
    return from.scanPaginator(r -> r.tableName(table).indexName(index)).items().stream()
        .filter(item -> !item.containsKey("t") || Long.parseLong(item.get("t").n()) > soon)
        .collect(Collectors.toSet());
  }

  /** Stops writing. */
  @Override
  public void close() {
    stopped = true;
    writer.join();
  }
}
