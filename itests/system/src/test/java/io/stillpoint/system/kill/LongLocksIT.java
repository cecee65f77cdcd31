package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.postgres.ReplicatedPair;
import io.stillpoint.tck.history.load.SdkClient;
import io.stillpoint.tck.history.load.WorkloadSchema;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;

/** More clients than the instance's connections and initial permits ask for what is locked. */
@Tag("HA-3")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LongLocksIT {
  private static final int CLIENTS = 150;
  private static final int HOT_ITEMS = 5;

  private ReplicatedPair pair;
  private LoadedServer server;
  private DynamoDbClient crowd;
  private String table;
  private String items;

  @BeforeAll
  void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
    pair = ReplicatedPair.startSynchronous();
    for (String sql : LoadedServer.SETUP) {
      pair.primary().query(sql);
    }
    server = new LoadedServer(folder, pair.primary().port());
    crowd = SdkClient.connect(server.process.endpoint(), Workloads.TIMEOUT, CLIENTS);
  }

  @BeforeEach
  void createHotItems() throws Exception {
    table = UUID.randomUUID().toString();
    server.steps.createPlainTable(server.sdk, table);
    String id = server.sdk.describeTable(d -> d.tableName(table)).table().tableId();
    items = "stillpoint.t_" + id.replace("-", "") + "_items";
    for (int i = 0; i < HOT_ITEMS; i++) {
      putHotItem(i);
    }
  }

  @AfterAll
  void stop() throws Exception {
    if (server != null) {
      crowd.close();
      server.close();
    }
    pair.close();
  }

  @Test
  @Tag("slow")
  void lockedTableSparesOtherTables() throws Exception {
    server.steps.createPlainTable(server.sdk, "other");
    assertWritable(
        "other",
        "LOCK TABLE " + items,
        client -> {
          switch (client % 3) {
            case 0 -> putHotItem(client);
            case 1 -> crowd.getItem(g -> g.tableName(table).key(hotKey(client)));
            default -> crowd.scan(s -> s.tableName(table));
          }
        });
  }

  @Test
  void lockedRowsSpareOtherKeys() throws Exception {
    assertWritable(table, "SELECT FROM " + items + " FOR UPDATE", this::putHotItem);
  }

  private void assertWritable(String target, String lock, IntConsumer request) throws Exception {
    ScheduledExecutorService clients = Executors.newScheduledThreadPool(CLIENTS);
    AtomicInteger failures = new AtomicInteger();
    Set<Integer> statuses = ConcurrentHashMap.newKeySet();
    try (Connection admin = pair.primary().connect("tables");
        Statement statement = admin.createStatement()) {
      statement.execute("BEGIN; " + lock);
      for (int i = 0; i < CLIENTS; i++) {
        int client = i;
        Runnable attempt =
            () -> {
              try {
                request.accept(client);
              } catch (DynamoDbException e) {
                statuses.add(e.statusCode());
                failures.incrementAndGet();
              }
            };
        clients.scheduleWithFixedDelay(attempt, 0, 1, TimeUnit.SECONDS);
      }
      PutRecorder bystander = new PutRecorder(server.sdk, target);
      Workloads.await(
          "every put succeeds while the clients are refused eight times each",
          () -> {
            int end = failures.get() + 8 * CLIENTS;
            while (bystander.tryPut()) {
              if (failures.get() >= end) {
                return true;
              }
            }
            return false;
          });
      assertEquals(Set.of(503), statuses);
      Path log = server.process.data().resolve("log/stillpoint.log");
      String refusal = items.substring(items.indexOf('.') + 1) + " is locked by the session";
      Workloads.await("the log names the lock", () -> Files.readString(log).contains(refusal));
      server.awaitReport("has blocked requests");
    } finally {
      clients.shutdown();
      assertTrue(clients.awaitTermination(1, TimeUnit.MINUTES));
    }
  }

  private void putHotItem(int client) {
    crowd.putItem(p -> p.tableName(table).item(hotKey(client)));
  }

  private static Map<String, AttributeValue> hotKey(int client) {
    return Map.of(
        WorkloadSchema.HASH, AttributeValue.fromS("hot" + client % HOT_ITEMS),
        WorkloadSchema.RANGE, AttributeValue.fromS("r"));
  }
}
