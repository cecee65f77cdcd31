package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.support.concurrent.Wait;
import io.stillpoint.tck.history.load.SdkClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.ReturnValue;

/**
 * Increments one counter through all servers, without retries. An error or a wrong count fails
 * {@link #close}.
 */
final class CountingLoad implements AutoCloseable {
  static final String TABLE = "Counters";

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> clients = new ArrayList<>();
  private final Set<Long> counts = ConcurrentHashMap.newKeySet();
  private final Map<String, AttributeValue> key =
      Map.of("id", AttributeValue.fromS(UUID.randomUUID().toString()));
  private final List<DynamoDbClient> sdks;
  private volatile boolean stopped;

  CountingLoad(List<ServerProcess> servers) {
    // The timeout is the SDK's default.
    this(
        servers.stream()
            .map(server -> SdkClient.connect(server.endpoint(), Duration.ofSeconds(30), 1))
            .toList(),
        1);
  }

  /** Takes ownership of the SDK clients. */
  CountingLoad(List<DynamoDbClient> sdks, int threadsPerClient) {
    this.sdks = sdks;
    for (int i = 0; i < threadsPerClient; i++) {
      sdks.forEach(sdk -> clients.add(threads.submit(() -> count(sdk))));
    }
  }

  static void createTable(ServerProcess server) throws Exception {
    try (DynamoDbClient sdk = Workloads.connect(server)) {
      createTable(sdk);
    }
  }

  static void createTable(DynamoDbClient sdk) throws Exception {
    sdk.createTable(table ->
        table
            .tableName(TABLE)
            .billingMode("PAY_PER_REQUEST")
            .keySchema(KeySchemaElement.builder().attributeName("id").keyType("HASH").build())
            .attributeDefinitions(
                AttributeDefinition.builder().attributeName("id").attributeType("S").build()));
    Workloads.await(
        "the table",
        () ->
            sdk.describeTable(table -> table.tableName(TABLE))
                .table()
                .tableStatusAsString()
                .equals("ACTIVE"));
  }

  private void count(DynamoDbClient sdk) {
    while (!stopped && Wait.pause(Duration.ofMillis(50))) {
      String count =
          sdk.updateItem(update ->
                  update
                      .tableName(TABLE)
                      .key(key)
                      .updateExpression("ADD n :one")
                      .expressionAttributeValues(Map.of(":one", AttributeValue.fromN("1")))
                      .returnValues(ReturnValue.ALL_NEW))
              .attributes()
              .get("n")
              .n();
      assertTrue(counts.add(Long.valueOf(count)), "an increment was lost");
    }
  }

  /** Waits for 50 more increments, or for a failure that {@link #close} will report. */
  void awaitProgress() throws Exception {
    int target = counts.size() + 50;
    Workloads.await(
        "more increments",
        () -> counts.size() >= target || clients.stream().anyMatch(Future::isDone));
  }

  @Override
  public void close() {
    stopped = true;
    threads.shutdown();
    try {
      clients.forEach(client ->
          assertDoesNotThrow(() -> client.get(Workloads.TIMEOUT.toSeconds(), TimeUnit.SECONDS)));
    } finally {
      sdks.forEach(DynamoDbClient::close);
    }
    assertEquals(counts.size(), Collections.max(counts), "an increment was applied twice");
  }
}
