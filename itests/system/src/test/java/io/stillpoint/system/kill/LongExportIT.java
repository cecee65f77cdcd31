package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.stillpoint.system.BaselineDatabase;
import io.stillpoint.tck.history.History;
import io.stillpoint.tck.history.check.TableModel;
import io.stillpoint.tck.history.load.SdkClient;
import io.stillpoint.tck.history.load.SdkTable;
import io.stillpoint.tck.history.load.WorkloadSchema;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** Exports a table during transfers, for longer than a snapshot may live, with a small heap. */
@Tag("SNAP-10")
class LongExportIT {
  private static final String TABLE = "accounts";
  private static final String PADDING = "x".repeat(350_000);

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"sqlite", "postgres"})
  void balances(String backend) throws Exception {
    assertBalances(backend, 40);
  }

  @ParameterizedTest
  @ValueSource(strings = {"sqlite", "postgres", "mongodb", "cassandra"})
  @Tag("slow")
  void balancesIfTableIsLargerThanHeap(String backend) throws Exception {
    assertBalances(backend, 400);
  }

  private void assertBalances(String backend, int largeItems) throws Exception {
    try (BaselineDatabase database = BaselineDatabase.create(backend);
        ServerProcess server = start(database);
        DynamoDbClient sdk = Workloads.connect(server)) {
      server.command("setting:set", "backup.maxSnapshotAgeMillis=1000");
      TableModel table = SdkTable.create(sdk, TABLE, Workloads.TIMEOUT);
      for (int i = 0; i < largeItems; i++) {
        Map<String, AttributeValue> item =
            Map.of(
                WorkloadSchema.HASH,
                AttributeValue.fromS("large" + i),
                WorkloadSchema.RANGE,
                AttributeValue.fromS("padding"),
                "padding",
                AttributeValue.fromS(PADDING));
        sdk.putItem(put -> put.tableName(TABLE).item(item));
      }
      Path file = folder.resolve("accounts.jsonl");
      try (Transfers transfers =
          new Transfers(new SdkClient(sdk, table), TABLE, new History(backend))) {
        transfers.openAccounts();
        transfers.start(Workloads.seed(getClass().getSimpleName()));
        Workloads.await("transfers run", () -> transfers.committed() > 0);
        String rate = Integer.toString(largeItems / 3);
        String result = server.command("snapshot:export", TABLE, file.toString(), "--rate", rate);
        assertTrue(result.matches("(?s).*unordered.*As of.*change log.*"), result);
        transfers.finishAndCheck();
      }
      Set<Map<String, AttributeValue>> items = readBalances(file);
      Transfers.assertBalanced(items);
      assertEquals(
          largeItems,
          items.stream()
              .filter(item -> item.get(WorkloadSchema.HASH).s().startsWith("large"))
              .count());
    }
  }

  private ServerProcess start(BaselineDatabase database) throws Exception {
    Map<String, String> environment = new HashMap<>(database.environment());
    environment.put("STILLPOINT_JAVA_OPTS", "-Xmx128m -XX:+ExitOnOutOfMemoryError");
    return ServerProcess.start(folder.resolve("data"), List.of(), environment);
  }

  /** Returns the key and the balance of each item, of which none may be repeated. */
  private static Set<Map<String, AttributeValue>> readBalances(Path file) throws IOException {
    Set<Map<String, AttributeValue>> items = new HashSet<>();
    try (MappingIterator<JsonNode> lines =
        new ObjectMapper().readerFor(JsonNode.class).readValues(file.toFile())) {
      while (lines.hasNextValue()) {
        JsonNode item = lines.nextValue().get("Item");
        String key = item.get(WorkloadSchema.HASH).get("S").asText();
        String balance = item.path(WorkloadSchema.LOCAL_RANGE).path("N").asText("0");
        assertTrue(
            items.add(
                Map.of(
                    WorkloadSchema.HASH, AttributeValue.fromS(key),
                    WorkloadSchema.LOCAL_RANGE, AttributeValue.fromN(balance))),
            key);
      }
    }
    return items;
  }
}
