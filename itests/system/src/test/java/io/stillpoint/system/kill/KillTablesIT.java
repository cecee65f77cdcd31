package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.tck.history.History;
import io.stillpoint.tck.history.check.Dump;
import io.stillpoint.tck.history.check.HistoryChecker;
import io.stillpoint.tck.history.check.IndexChecker;
import io.stillpoint.tck.history.check.TableModel;
import io.stillpoint.tck.history.load.SdkTable;
import io.stillpoint.tck.history.load.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.IndexStatus;
import software.amazon.awssdk.services.dynamodb.model.ResourceInUseException;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;

/**
 * Kills the server during CreateTable, DeleteTable and index backfill. After a restart, each
 * operation must either complete or leave no trace. {@code -Dstillpoint.kills=N} sets the number of
 * kills.
 *
 * <p>Within three kills, the tests detected manually injected failures to resume a backfill, a
 * creation and a deletion.
 */
@Tag("kills")
class KillTablesIT {
  private static final Duration CREATE_TIMEOUT = Duration.ofSeconds(20);

  /** Large enough that the backfill far outlasts the delay before the kill. */
  private static final int BACKFILL_ITEMS = 10_000;

  /** Large enough that the server deletes the items in several batches. */
  private static final int DELETED_ITEMS = 4_000;

  private final long seed = Workloads.seed("KillTablesIT");
  private final Random random = new Random(seed);

  @Test
  @Tag("DDB-5")
  @Tag("DDB-12")
  @Tag("slow")
  void resumesBackfillAfterKill(@TempDir Path data) throws Exception {
    try (ServerProcess server = ServerProcess.start(data);
        DynamoDbClient sdk = Workloads.connect(server)) {
      TableModel table = SdkTable.create(sdk, "load", CREATE_TIMEOUT);
      History history = new History("kill");
      Workloads.preload(sdk, table, history, BACKFILL_ITEMS);
      try (Workload load = Workloads.start(sdk, table, history, seed)) {
        Workloads.awaitStarted(load, 300);
        for (int i = 0; i < Workloads.KILLS; i++) {
          String index = "late" + i;
          OnlineIndex.add(server, table, index);
          Workloads.awaitStarted(load, load.started() + random.nextInt(100));
          server.kill();
          assertEquals(
              Set.of("load/" + index),
              DatabaseFile.of(data).building(),
              "the backfill was running at the kill");
          server.start();
          OnlineIndex.awaitTable(
              server, "load", t -> OnlineIndex.status(t, index) == IndexStatus.ACTIVE);
          load.pause(Workloads.TIMEOUT);
          Dump dump = Workloads.dump(server, OnlineIndex.with(table, index));
          assertTrue(
              dump.indexes().get(index).size() >= BACKFILL_ITEMS,
              "every preloaded item has an index entry");
          assertEquals(List.of(), IndexChecker.check(dump));
          load.resume();
          OnlineIndex.drop(server, table, index);
        }
        load.stop();
        load.await(Workloads.TIMEOUT);
      }
      Dump dump = Workloads.dump(server, table);
      new HistoryChecker().check(history.entries(), List.of(dump)).assertAccepted();
    }
  }

  @Test
  @Tag("RT-11")
  void resumesDeletionAfterKill(@TempDir Path data) throws Exception {
    int interrupted = 0;
    try (ServerProcess server = ServerProcess.start(data)) {
      // Continue past the requested count until a kill has interrupted a deletion.
      for (int i = 0; i < Workloads.KILLS || (interrupted == 0 && i < 10); i++) {
        boolean acknowledged;
        try (DynamoDbClient sdk = Workloads.connect(server)) {
          TableModel table = SdkTable.create(sdk, "gone", CREATE_TIMEOUT);
          assertEquals(List.of(), SdkTable.dump(sdk, table).items(), "a new table is empty");
          Workloads.preload(sdk, table, new History("fill"), DELETED_ITEMS);
          CompletableFuture<Boolean> deletion = CompletableFuture.supplyAsync(() -> delete(sdk));
          if (i % 3 < 2) {
            assertTrue(deletion.get(Workloads.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
          }
          delayByRequests(sdk, interrupted == 0 ? 0 : random.nextInt(8));
          server.kill();
          acknowledged = deletion.get(Workloads.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
        DatabaseFile killed = DatabaseFile.of(data);
        interrupted += killed.reclaiming().isEmpty() ? 0 : 1;
        server.start();
        try (DynamoDbClient sdk = Workloads.connect(server)) {
          if (!acknowledged) {
            delete(sdk);
          }
          Workloads.await(
              "DescribeTable does not find the deleted table", () -> isDeleted(sdk, "gone"));
          assertEquals(List.of(), sdk.listTables().tableNames());
          Workloads.await(
              "the table's storage is reclaimed", () -> DatabaseFile.of(data).isSettled());
          assertEquals(Set.of(), DatabaseFile.of(data).catalog());
          DatabaseFile.of(data).assertSettled();
        }
      }
    }
    System.out.println(interrupted + " kills interrupted a deletion");
    assertTrue(interrupted > 0, "no kill interrupted a deletion");
  }

  @Test
  @Tag("RT-11")
  @Tag("slow")
  void registryMatchesCatalogAfterKill(@TempDir Path data) throws Exception {
    int interrupted = 0;
    try (ServerProcess server = ServerProcess.start(data)) {
      // Continue past the requested count until a kill has interrupted an operation.
      for (int i = 0; i < Workloads.KILLS || (interrupted == 0 && i < 20 * Workloads.KILLS); i++) {
        TableChurn churn;
        try (DynamoDbClient sdk = Workloads.connect(server)) {
          churn = TableChurn.start(sdk, "round" + i, seed + i);
          churn.awaitCreated(1 + random.nextInt(12));
          server.kill();
          churn.awaitEnd();
        }
        interrupted += DatabaseFile.of(data).intents();
        server.start();
        Workloads.await(
            "creations and deletions complete", () -> DatabaseFile.of(data).isSettled());
        DatabaseFile.of(data).assertSettled();
        try (DynamoDbClient sdk = Workloads.connect(server)) {
          List<String> listed = new ArrayList<>();
          sdk.listTablesPaginator().tableNames().forEach(listed::add);
          churn.assertDurable(listed);
          for (String name : listed) {
            assertServes(sdk, name);
          }
        }
      }
    }
    System.out.println(interrupted + " creations and deletions were interrupted");
    assertTrue(interrupted > 0, "no kill interrupted a creation or deletion");
  }

  private static void assertServes(DynamoDbClient sdk, String name) {
    assertEquals(
        TableStatus.ACTIVE, sdk.describeTable(d -> d.tableName(name)).table().tableStatus(), name);
    Map<String, AttributeValue> item = Map.of("pk", AttributeValue.fromS(name));
    sdk.putItem(p -> p.tableName(name).item(item));
    assertEquals(
        item, sdk.getItem(g -> g.tableName(name).key(item).consistentRead(true)).item(), name);
  }

  /** Returns whether the server accepted this DeleteTable or an earlier one. */
  private static boolean delete(DynamoDbClient sdk) {
    try {
      sdk.deleteTable(d -> d.tableName("gone"));
      return true;
    } catch (ResourceInUseException | ResourceNotFoundException e) {
      return true;
    } catch (SdkException e) {
      return false;
    }
  }

  /** Delays by a number of round trips, which scales with the machine's speed. */
  private static void delayByRequests(DynamoDbClient sdk, int count) {
    for (int i = 0; i < count; i++) {
      sdk.listTables();
    }
  }

  private static boolean isDeleted(DynamoDbClient sdk, String table) {
    try {
      sdk.describeTable(d -> d.tableName(table));
      return false;
    } catch (ResourceNotFoundException e) {
      return true;
    }
  }
}
