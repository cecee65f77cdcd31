package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.fixtures.mongodb.ClusterClient;
import io.stillpoint.fixtures.mongodb.MongoProcess;
import io.stillpoint.fixtures.mongodb.ReplicaSet;
import io.stillpoint.fixtures.mongodb.ShardedCluster;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.PostgresServers;
import io.stillpoint.tck.history.History;
import io.stillpoint.tck.history.check.HistoryChecker;
import io.stillpoint.tck.history.check.Report;
import io.stillpoint.tck.history.check.TableModel;
import io.stillpoint.tck.history.load.SdkClient;
import io.stillpoint.tck.history.load.WorkloadSchema;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * Runs transfers and a mixed workload through two servers on a sharded cluster, while chunks move,
 * a shard is added, and routers and a shard's primary are killed. Transfers must continue after
 * each step, and a backup must balance. The test then checks the history, the indexes, the stream
 * and a point-in-time restore.
 */
@Tag("sharded")
@Tag("DDB-12")
@Tag("MONGO-7")
class ShardedMongoFaultsIT {
  private static final String TABLE = "accounts";
  private static final String DATABASE = "faults";
  private static final int CHUNK_MOVES = 10;

  private final long seed = Workloads.seed("ShardedMongoFaultsIT");
  private final Random random = new Random(seed);
  private final String home = TestServer.createDatabase();
  private final RingSteps steps = new RingSteps();
  private final History history = new History("sharded");
  private final TableModel table = WorkloadSchema.model(TABLE);
  private TransferClients[] clients;

  @AfterEach
  void dropDatabase() {
    TestServer.dropDatabase(home);
  }

  @Test
  void losesNothingThroughChunkMovesAndKills(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path data)
      throws Exception {
    try (ShardedCluster cluster = new ShardedCluster(List.of(3, 1));
        ClusterClient admin = new ClusterClient(cluster.uri());
        ServerProcess first = startServer(data.resolve("first"), cluster);
        ServerProcess second = startServer(data.resolve("second"), cluster);
        DynamoDbClient sdk = Workloads.connect(first)) {
      steps.createTable(sdk, TABLE);
      new Transfers(new SdkClient(sdk, table), TABLE, history).openAccounts();
      try (TransferClients onFirst = new TransferClients(first, table, history, seed);
          TransferClients onSecond = new TransferClients(second, table, history, seed + 1)) {
        clients = new TransferClients[] {onFirst, onSecond};
        awaitProgress("started");
        injectFaults(cluster, admin, sdk);
        onFirst.finishAndCheck();
        onSecond.finishAndCheck();
      }
      Report report =
          new HistoryChecker().check(history.entries(), List.of(Workloads.dump(first, table)));
      report.assertAccepted();
      assertEquals(List.of(), report.weaklyChecked());
      steps.log(
          report
              + "; "
              + history.entries().stream()
                  .collect(
                      Collectors.groupingBy(
                          entry -> entry.outcome().getClass().getSimpleName(),
                          Collectors.counting())));
      steps.assertStreamAndRestoreMatch(sdk, TABLE, Instant.now());
    }
  }

  private void injectFaults(ShardedCluster cluster, ClusterClient admin, DynamoDbClient sdk)
      throws Exception {
    String collection = admin.namespaces(DATABASE).get(0);
    Runnable moveChunk = () -> admin.moveHalfOfChunk(collection, random);
    for (int move = 1; move <= CHUNK_MOVES; move++) {
      moveChunk.run();
      awaitProgress("chunk move " + move);
      switch (move) {
        case 2, 8 -> killPrimary(cluster.shards().get(0));
        case 3 -> killAndRestart("first router", cluster.routers().get(0));
        case 4 -> TransferClients.restart(cluster::addShard, clients);
        case 6 -> killAndRestart("second router", cluster.routers().get(1));
        case 7 -> Transfers.assertBalanced(steps.backUpAndRestore(sdk, TABLE, moveChunk));
        default -> {}
      }
    }
    // Draining a shard makes the balancer move every chunk that it holds.
    BsonDocument drain = BsonDocument.parse("{removeShard: 'shard2'}");
    steps.retryUntil(
        "the balancer has drained the added shard",
        () -> admin.database("admin").runCommand(drain).getString("state").equals("completed"));
    awaitProgress("shard removed");
  }

  private void killPrimary(ReplicaSet shard) throws Exception {
    killAndRestart("primary", shard.primary());
    shard.awaitHealthy();
  }

  private void killAndRestart(String role, MongoProcess process) throws Exception {
    process.kill();
    awaitProgress(role + " killed");
    TransferClients.restart(process::start, clients);
    awaitProgress(role + " restarted");
  }

  private void awaitProgress(String state) throws Exception {
    TransferClients.awaitProgress(state, clients);
    steps.log(state);
  }

  private ServerProcess startServer(Path data, ShardedCluster cluster) throws Exception {
    Map<String, List<String>> config = new HashMap<>(PostgresServers.homeConfig(home));
    config.put(
        "io.stillpoint.mongodb-mongo.cfg",
        List.of("instance=mongo", "uri=" + cluster.uri(), "database=" + DATABASE));
    config.put("stillpoint.cfg", List.of("home=pg", "default=mongo"));
    config.put("io.stillpoint.backup.cfg", List.of("store=" + data.resolveSibling("store")));
    return ServerProcess.start(data, config);
  }
}
