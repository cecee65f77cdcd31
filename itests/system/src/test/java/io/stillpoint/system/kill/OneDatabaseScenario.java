package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.system.StreamConsumer;
import io.stillpoint.tck.history.History;
import io.stillpoint.tck.history.check.Dump;
import io.stillpoint.tck.history.check.Report;
import io.stillpoint.tck.history.check.TableModel;
import io.stillpoint.tck.history.load.SdkClient;
import io.stillpoint.tck.history.load.WorkloadSchema;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.IndexStatus;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;

/**
 * Runs two servers whose tables and metadata store are in one replicated database. During
 * transfers, a stream, an index backfill and a restore, one server and one database node are
 * killed. Nothing acknowledged may be lost, and the servers get no help from an operator.
 */
@Tag("DDB-5")
@Tag("DDB-6")
@Tag("DDB-12")
@Tag("COORD-5")
abstract class OneDatabaseScenario {
  /** The name of the only instance. */
  static final String INSTANCE = "only";

  private static final String TABLE = "accounts";
  private static final String RESTORED = "restored";
  private static final String INDEX = "added";
  private static final int MAX_DOUBLINGS = 5;

  final RingSteps steps = new RingSteps();

  private final long seed = Workloads.seed(getClass().getSimpleName());
  private final History history = new History("one database");
  private final TableModel table = WorkloadSchema.model(TABLE);
  private int preloadedItems;

  /** Returns the name of the instance's file in {@code etc/}. */
  abstract String instanceFile();

  /** Returns the lines with which that file starts out. */
  abstract List<String> instanceConfig();

  /** Kills the database's primary, or any node if it has none. */
  abstract void killNode() throws Exception;

  /** Starts the killed node again. */
  abstract void restartNode() throws Exception;

  /** Returns a size at which the backfill and the restore usually overlap. */
  int initialItems() {
    return 1_000;
  }

  /** Runs for the data folder of one server after the other, under load and before the kills. */
  void beforeKills(Path data) throws Exception {}

  /** Brings all replicas up to date, if an index scan may ask one that has missed writes. */
  void repairReplicas() {}

  /** Makes further checks after the load has ended. */
  void afterLoad() throws Exception {}

  @Test
  void survivesLossOfServerAndDatabaseNode(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
      throws Exception {
    Map<String, List<String>> config =
        Map.of(
            instanceFile(),
            instanceConfig(),
            "stillpoint.cfg",
            List.of("home=" + INSTANCE, "default=" + INSTANCE),
            "io.stillpoint.backup.cfg",
            List.of("store=" + folder.resolve("store")));
    try (ServerProcess survivor = ServerProcess.start(folder.resolve("survivor"), config);
        ServerProcess victim = ServerProcess.start(folder.resolve("victim"), config);
        DynamoDbClient sdk = Workloads.connect(survivor)) {
      steps.createTable(sdk, TABLE);
      new Transfers(new SdkClient(sdk, table), TABLE, history).openAccounts();
      preload(sdk, initialItems());
      try (StreamConsumer consumer = new StreamConsumer(sdk, TABLE);
          TransferClients onSurvivor = new TransferClients(survivor, table, history, seed);
          TransferClients onVictim = new TransferClients(victim, table, history, seed + 1)) {
        beforeKills(folder.resolve("survivor"));
        beforeKills(folder.resolve("victim"));
        awaitProgress("started", consumer, onSurvivor, onVictim);

        startRestoreAndBackfill(victim);
        victim.kill();
        killNode();
        awaitProgress("server and node killed", consumer, onSurvivor);
        awaitRestoreAndBackfill(sdk);
        awaitProgress("restore and backfill finished", consumer, onSurvivor);

        TransferClients.restart(this::restartNode, onSurvivor, onVictim);
        TransferClients.restart(victim::start, onSurvivor, onVictim);
        awaitProgress("server and node restarted", consumer, onSurvivor, onVictim);
        onVictim.finishAndCheck();
        onSurvivor.finishAndCheck();
        afterLoad();

        checkHistory(victim);
        checkRestoredTable(sdk);
        steps.assertStreamAndRestoreMatch(sdk, TABLE, Instant.now(), consumer);
      }
      awaitHealthy(survivor);
      awaitHealthy(victim);
    }
  }

  private void preload(DynamoDbClient sdk, int items) throws Exception {
    Workloads.preload(sdk, table, history, preloadedItems, preloadedItems + items, 1);
    preloadedItems += items;
    steps.awaitRestorable(sdk, TABLE, Instant.now());
    steps.log(preloadedItems + " items preloaded");
  }

  /**
   * Returns once both jobs have been seen to run together. Nothing can pause a job from outside, so
   * if one ends too soon, both start again with twice the items.
   */
  private void startRestoreAndBackfill(ServerProcess server) throws Exception {
    try (DynamoDbClient sdk = Workloads.connect(server)) {
      for (int doublings = 0; !tryToOverlapJobs(server, sdk); doublings++) {
        assertTrue(doublings < MAX_DOUBLINGS, "the restore or the backfill always ended too soon");
        awaitRestoreAndBackfill(sdk);
        steps.ensure(
            "the restored table is gone",
            () -> !hasRestoredTable(sdk),
            () -> sdk.deleteTable(request -> request.tableName(RESTORED)));
        steps.ensure(
            "the index is gone",
            () -> indexStatus(sdk) == null,
            () -> OnlineIndex.drop(server, table, INDEX));
        preload(sdk, preloadedItems);
      }
    }
    steps.log("restore and backfill started");
  }

  /** The server that receives a request normally claims its job, but the other one may. */
  private boolean tryToOverlapJobs(ServerProcess server, DynamoDbClient sdk) throws Exception {
    steps.ensure(
        "the restore has begun",
        () -> hasRestoredTable(sdk),
        () ->
            sdk.restoreTableToPointInTime(r ->
                r.sourceTableName(TABLE).targetTableName(RESTORED).useLatestRestorableTime(true)));
    steps.ensure(
        "the index is added",
        () -> indexStatus(sdk) != null,
        () -> OnlineIndex.add(server, table, INDEX));
    steps.retryUntil("the backfill has begun", () -> isBackfilling(sdk) || isIndexActive(sdk));
    return steps.retry("both tables are described", () -> !isRestored(sdk) && isBackfilling(sdk));
  }

  private static boolean isBackfilling(DynamoDbClient sdk) {
    return describe(sdk, TABLE).globalSecondaryIndexes().stream()
        .anyMatch(index -> Boolean.TRUE.equals(index.backfilling()));
  }

  private static boolean isIndexActive(DynamoDbClient sdk) {
    return indexStatus(sdk) == IndexStatus.ACTIVE;
  }

  private static IndexStatus indexStatus(DynamoDbClient sdk) {
    return OnlineIndex.status(describe(sdk, TABLE), INDEX);
  }

  private static boolean hasRestoredTable(DynamoDbClient sdk) {
    return sdk.listTables().tableNames().contains(RESTORED);
  }

  private static boolean isRestored(DynamoDbClient sdk) {
    return describe(sdk, RESTORED).tableStatus() == TableStatus.ACTIVE;
  }

  private void awaitRestoreAndBackfill(DynamoDbClient sdk) throws Exception {
    steps.retryUntil("the index is active", () -> isIndexActive(sdk));
    steps.retryUntil("the restore is done", () -> isRestored(sdk));
  }

  private void checkHistory(ServerProcess server) throws Exception {
    Dump dump = steps.stableDump(server, OnlineIndex.with(table, INDEX), this::repairReplicas);
    Report report = RingSteps.CHECKER.check(history.entries(), List.of(dump));
    report.assertAccepted();
    assertEquals(List.of(), report.weaklyChecked());
    steps.log(report.toString());
  }

  private void checkRestoredTable(DynamoDbClient sdk) throws Exception {
    Set<Map<String, AttributeValue>> items = steps.scan(sdk, RESTORED);
    Transfers.assertBalanced(items);
    assertEquals(
        preloadedItems,
        items.stream().filter(item -> item.get(WorkloadSchema.HASH).s().startsWith("f")).count(),
        "the preloaded items in the restored table");
  }

  /** A warning would ask for an operator, as that of a rollback or of a copied deployment does. */
  private void awaitHealthy(ServerProcess server) throws Exception {
    server.awaitHealthy();
    String instances = server.command("backend:list");
    assertFalse(instances.contains("sqlite"), instances);
  }

  private void awaitProgress(String state, StreamConsumer consumer, TransferClients... clients)
      throws Exception {
    int records = steps.retry("the stream is read", consumer::poll).size();
    TransferClients.awaitProgress(state, clients);
    steps.retryUntil("the stream continues", () -> consumer.poll().size() > records);
    steps.log(state);
  }

  private static TableDescription describe(DynamoDbClient sdk, String name) {
    return sdk.describeTable(request -> request.tableName(name)).table();
  }
}
