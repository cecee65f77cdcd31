package io.stillpoint.system;

import static io.stillpoint.system.TestTable.key;
import static io.stillpoint.system.TestTable.n;
import static io.stillpoint.system.TestTable.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BatchGetItemResponse;
import software.amazon.awssdk.services.dynamodb.model.BatchWriteItemResponse;
import software.amazon.awssdk.services.dynamodb.model.DeleteRequest;
import software.amazon.awssdk.services.dynamodb.model.KeysAndAttributes;
import software.amazon.awssdk.services.dynamodb.model.PutRequest;
import software.amazon.awssdk.services.dynamodb.model.WriteRequest;

/** Tests BatchWriteItem and BatchGetItem through the SDK. */
@Tag("DDB-4")
@ExtendWith(SharedServer.class)
class BatchesIT {
  private final DynamoDbClient client;

  BatchesIT(DynamoDbClient client) {
    this.client = client;
  }

  private static WriteRequest put(Map<String, AttributeValue> item) {
    return WriteRequest.builder().putRequest(PutRequest.builder().item(item).build()).build();
  }

  private static WriteRequest delete(Map<String, AttributeValue> key) {
    return WriteRequest.builder().deleteRequest(DeleteRequest.builder().key(key).build()).build();
  }

  private static Map<String, AttributeValue> item(int i) {
    return with(key("k" + i), "value", n(i));
  }

  @Test
  void writesAndDeletesInTwoTables() {
    TestTable one = TestTable.withHashKey(client, "batches-write-1");
    TestTable two = TestTable.withHashKey(client, "batches-write-2");
    one.put(item(100));
    List<WriteRequest> firstWrites = new ArrayList<>(List.of(delete(key("k100"))));
    IntStream.range(0, 12).mapToObj(i -> put(item(i))).forEach(firstWrites::add);
    List<WriteRequest> secondWrites = IntStream.range(0, 12).mapToObj(i -> put(item(i))).toList();
    BatchWriteItemResponse response =
        client.batchWriteItem(
            b -> b.requestItems(Map.of(one.name(), firstWrites, two.name(), secondWrites)));
    assertEquals(Map.of(), response.unprocessedItems());
    Set<Map<String, AttributeValue>> expected =
        new HashSet<>(IntStream.range(0, 12).mapToObj(BatchesIT::item).toList());
    assertEquals(expected, new HashSet<>(one.scan()));
    assertEquals(expected, new HashSet<>(two.scan()));
  }

  @Test
  void readsTwoTablesAndSkipsMissingItems() {
    TestTable one = TestTable.withHashKey(client, "batches-read-1");
    TestTable two = TestTable.withHashKey(client, "batches-read-2");
    one.put(item(1));
    one.put(item(2));
    two.put(item(1));
    BatchGetItemResponse response =
        client.batchGetItem(b ->
            b.requestItems(
                Map.of(
                    one.name(),
                        KeysAndAttributes.builder()
                            .keys(List.of(key("k1"), key("k2"), key("k3")))
                            .build(),
                    two.name(),
                        KeysAndAttributes.builder()
                            .keys(List.of(key("k1")))
                            .consistentRead(true)
                            .projectionExpression("#v")
                            .expressionAttributeNames(Map.of("#v", "value"))
                            .build())));
    assertEquals(Set.of(item(1), item(2)), new HashSet<>(response.responses().get(one.name())));
    assertEquals(List.of(Map.of("value", n(1))), response.responses().get(two.name()));
    assertEquals(Map.of(), response.unprocessedKeys());
  }

  /** A BatchGetItem response is limited to 16 MB. */
  @Test
  void returnsUnprocessedKeysAboveResponseLimit() {
    TestTable table = TestTable.withHashKey(client, "batches-large");
    int items = 50;
    String data = "d".repeat(380_000);
    for (int i = 0; i < items; i++) {
      table.put(with(key("k" + i), "data", TestTable.s(data)));
    }
    Set<AttributeValue> read = new HashSet<>();
    Map<String, KeysAndAttributes> remaining =
        Map.of(
            table.name(),
            KeysAndAttributes.builder()
                .keys(IntStream.range(0, items).mapToObj(i -> key("k" + i)).toList())
                .build());
    int responses = 0;
    while (!remaining.isEmpty() && responses < items) {
      Map<String, KeysAndAttributes> request = remaining;
      BatchGetItemResponse response = client.batchGetItem(b -> b.requestItems(request));
      response.responses().get(table.name()).forEach(item -> assertTrue(read.add(item.get("pk"))));
      remaining = response.unprocessedKeys();
      responses++;
    }
    assertEquals(items, read.size());
    assertEquals(2, responses, "responses needed for 19 MB at 16 MB each");
  }
}
