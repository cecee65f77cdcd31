package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.system.Waits;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.DescribeTableRequest;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.ScanResponse;
import software.amazon.awssdk.services.dynamodb.model.WriteRequest;

/** Kills the server repeatedly while it backfills the expiry index and deletes expired items. */
@Tag("DDB-6")
class KillExpiryIT {
  private static final String TABLE = "sessions";
  private static final int ITEMS = 30_000;
  private static final int SURVIVORS = ITEMS / 10;
  private final long now = Instant.now().getEpochSecond();

  @Test
  void deletesExactlyTheExpiredItems(@TempDir Path data) throws Exception {
    try (ServerProcess server = ServerProcess.start(data)) {
      try (DynamoDbClient sdk = Workloads.connect(server)) {
        fill(sdk);
        sdk.updateTimeToLive(r ->
            r.tableName(TABLE).timeToLiveSpecification(t -> t.attributeName("t").enabled(true)));
      }
      for (int goal : List.of(ITEMS * 2 / 3, ITEMS / 3, SURVIVORS)) {
        server.kill();
        server.start();
        try (DynamoDbClient sdk = Workloads.connect(server)) {
          System.out.println("KillExpiryIT: " + count(sdk) + " items after a kill");
          Workloads.await("at most " + goal + " items remain", () -> count(sdk) <= goal);
        }
      }
      try (DynamoDbClient sdk = Workloads.connect(server)) {
        assertEquals(
            SURVIVORS,
            sdk.scanPaginator(r -> r.tableName(TABLE)).items().stream()
                .filter(item -> Long.parseLong(item.get("t").n()) > now)
                .count());
      }
    }
  }

  private void fill(DynamoDbClient sdk) {
    sdk.createTable(r ->
        r.tableName(TABLE)
            .billingMode("PAY_PER_REQUEST")
            .attributeDefinitions(
                AttributeDefinition.builder().attributeName("id").attributeType("N").build())
            .keySchema(KeySchemaElement.builder().attributeName("id").keyType("HASH").build()));
    sdk.waiter()
        .waitUntilTableExists(
            DescribeTableRequest.builder().tableName(TABLE).build(), Waits.fastPolling());
    for (int from = 0; from < ITEMS; from += 25) {
      List<WriteRequest> puts = IntStream.range(from, from + 25).mapToObj(this::put).toList();
      assertEquals(
          Map.of(),
          sdk.batchWriteItem(r -> r.requestItems(Map.of(TABLE, puts))).unprocessedItems());
    }
  }

  private WriteRequest put(int id) {
    long expiry = id % 10 == 0 ? now + 3600 : now - id;
    return WriteRequest.builder()
        .putRequest(r ->
            r.item(
                Map.of(
                    "id",
                    AttributeValue.fromN(Integer.toString(id)),
                    "t",
                    AttributeValue.fromN(Long.toString(expiry)))))
        .build();
  }

  private static int count(DynamoDbClient sdk) {
    return sdk.scanPaginator(r -> r.tableName(TABLE).select("COUNT")).stream()
        .mapToInt(ScanResponse::count)
        .sum();
  }
}
