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
  private volatile boolean stopped;

  CountingLoad(List<ServerProcess> servers) {
    servers.forEach(server -> clients.add(threads.submit(() -> count(server))));
  }

  static void createTable(ServerProcess server) throws Exception {
    try (DynamoDbClient sdk = Workloads.connect(server)) {
      sdk.createTable(
          table ->
              table
                  .tableName(TABLE)
                  .billingMode("PAY_PER_REQUEST")
                  .keySchema(KeySchemaElement.builder().attributeName("id").keyType("HASH").build())
                  .attributeDefinitions(
                      AttributeDefinition.builder()
                          .attributeName("id")
                          .attributeType("S")
                          .build()));
      Workloads.await(
          "the table",
          () ->
              sdk.describeTable(table -> table.tableName(TABLE))
                  .table()
                  .tableStatusAsString()
                  .equals("ACTIVE"));
    }
  }

  private void count(ServerProcess server) {
    // The timeout is the SDK's default.
    try (DynamoDbClient sdk = SdkClient.connect(server.endpoint(), Duration.ofSeconds(30), 1)) {
      while (!stopped && Wait.pause(Duration.ofMillis(50))) {
        String count =
            sdk.updateItem(
                    update ->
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
  }

  @Override
  public void close() {
    stopped = true;
    threads.shutdown();
    clients.forEach(
        client ->
            assertDoesNotThrow(() -> client.get(Workloads.TIMEOUT.toSeconds(), TimeUnit.SECONDS)));
    assertEquals(counts.size(), Collections.max(counts), "an increment was applied twice");
  }
}
