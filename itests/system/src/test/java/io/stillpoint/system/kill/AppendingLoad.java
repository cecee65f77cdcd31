package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.support.concurrent.Wait;
import io.stillpoint.system.Waits;
import io.stillpoint.tck.history.load.SdkClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;

/**
 * Appends numbered items to a partition through one server, without the SDK's retries, and reads
 * them all back after each. It collects errors for the test to judge. A wrong answer always fails.
 */
final class AppendingLoad implements AutoCloseable {
  private final String table;
  private final DynamoDbClient sdk;
  private final AttributeValue partition = AttributeValue.fromS(UUID.randomUUID().toString());
  private final AtomicInteger checked = new AtomicInteger();
  private final List<String> errors = new CopyOnWriteArrayList<>();
  private final FutureTask<?> client = new FutureTask<>(this::run, null);
  private volatile boolean stopped;

  AppendingLoad(ServerProcess server, String table) {
    this.table = table;
    // The timeout is the SDK's default.
    sdk = SdkClient.connect(server.endpoint(), Duration.ofSeconds(30), 1);
    new Thread(client, "appending-load").start();
  }

  static void createTable(ServerProcess server, String name) {
    try (DynamoDbClient sdk = Workloads.connect(server)) {
      sdk.createTable(table ->
          table
              .tableName(name)
              .billingMode("PAY_PER_REQUEST")
              .keySchema(
                  KeySchemaElement.builder().attributeName("id").keyType("HASH").build(),
                  KeySchemaElement.builder().attributeName("n").keyType("RANGE").build())
              .attributeDefinitions(
                  AttributeDefinition.builder().attributeName("id").attributeType("S").build(),
                  AttributeDefinition.builder().attributeName("n").attributeType("N").build()));
      Waits.until(
          name + " is active",
          () ->
              sdk.describeTable(table -> table.tableName(name))
                  .table()
                  .tableStatusAsString()
                  .equals("ACTIVE"));
    }
  }

  private void run() {
    while (!stopped && Wait.pause(Duration.ofMillis(200))) {
      try {
        appendAndCheck(checked.get());
        checked.incrementAndGet();
      } catch (SdkException e) {
        errors.add(e.toString());
      }
    }
  }

  private void appendAndCheck(int number) {
    sdk.putItem(put -> put.tableName(table).item(item(number)));
    assertTrue(
        sdk.getItem(get -> get.tableName(table).key(item(0)).consistentRead(true)).hasItem(),
        "the first item is not found");
    assertEquals(
        IntStream.rangeClosed(0, number).mapToObj(this::item).toList(),
        sdk.query(query ->
                query
                    .tableName(table)
                    .consistentRead(true)
                    .keyConditionExpression("id = :id")
                    .expressionAttributeValues(Map.of(":id", partition)))
            .items());
  }

  private Map<String, AttributeValue> item(int number) {
    return Map.of("id", partition, "n", AttributeValue.fromN(Integer.toString(number)));
  }

  /** Waits until an append that begins after this call has been checked, or an answer is wrong. */
  void awaitService() {
    int target = checked.get() + 2;
    Waits.until(
        () -> table + " is served; errors: " + errors.stream().limit(3).toList(),
        () -> checked.get() >= target || client.isDone());
  }

  List<String> errors() {
    return List.copyOf(errors);
  }

  @Override
  public void close() {
    stopped = true;
    try (sdk) {
      assertDoesNotThrow(() -> client.get(Workloads.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    }
  }
}
