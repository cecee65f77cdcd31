package io.stillpoint.system.kill;

import io.stillpoint.fixtures.mongodb.MongoProcess;
import io.stillpoint.fixtures.mongodb.ReplicaSet;
import io.stillpoint.system.MongoServers;
import io.stillpoint.tck.history.History;
import io.stillpoint.tck.history.Outcome;
import io.stillpoint.tck.history.check.HistoryChecker;
import io.stillpoint.tck.history.check.TableModel;
import io.stillpoint.tck.history.load.SdkTable;
import io.stillpoint.tck.history.load.Workload;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * Alternately kills and steps down the primary of a three-member replica set under load. The
 * history must stay linearizable, so no acknowledged write is lost and no rejected write is
 * applied.
 */
@Tag("failover")
@Tag("DDB-12")
@Tag("MONGO-4")
class MongoFailoverIT {
  private static final int FAILOVERS = 10;

  private final History history = new History("failover");

  @Test
  void losesNoAcknowledgedWrite(@TempDir Path data) throws Exception {
    long seed = Workloads.seed("MongoFailoverIT");
    try (ReplicaSet replicas = new ReplicaSet(3);
        ServerProcess server =
            ServerProcess.start(
                data, MongoServers.config(replicas.uri(), "test_" + UUID.randomUUID(), "mongo"));
        DynamoDbClient sdk = Workloads.connect(server)) {
      server.awaitServing("mongo");
      TableModel table = SdkTable.create(sdk, "load", Workloads.TIMEOUT);
      try (Workload load = Workloads.start(sdk, table, history, seed)) {
        awaitProgress();
        for (int i = 0; i < FAILOVERS; i++) {
          MongoProcess primary = replicas.primary();
          if (i % 2 == 0) {
            primary.kill();
            awaitProgress();
            primary.start();
          } else {
            primary.admin("{replSetStepDown: 5, secondaryCatchUpPeriodSecs: 0, force: true}");
          }
          replicas.awaitHealthy();
          awaitProgress();
        }
        load.stop();
        load.await(Workloads.TIMEOUT);
      }
      new HistoryChecker()
          .check(history.entries(), List.of(Workloads.dump(server, table)))
          .assertAccepted();
      System.out.printf(
          "%d failovers: %d acknowledged, %d not applied, %d unknown%n",
          FAILOVERS,
          count(Outcome.Ok.class),
          count(Outcome.NotApplied.class),
          count(Outcome.Unknown.class));
    }
  }

  private long count(Class<? extends Outcome> type) {
    return history.entries().stream().filter(entry -> type.isInstance(entry.outcome())).count();
  }

  private void awaitProgress() throws Exception {
    long target = count(Outcome.Ok.class) + 200;
    Workloads.await("200 more operations succeed", () -> count(Outcome.Ok.class) >= target);
  }
}
