package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.fixtures.postgres.RestartableServer;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.PostgresServers;
import io.stillpoint.tck.history.History;
import io.stillpoint.tck.history.check.Dump;
import io.stillpoint.tck.history.check.HistoryChecker;
import io.stillpoint.tck.history.check.TableModel;
import io.stillpoint.tck.history.load.SdkTable;
import io.stillpoint.tck.history.load.Workload;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * Stops and restarts PostgreSQL under load. Rejected writes must not be applied, acknowledged
 * writes must survive, the shell must report the outage, and the server must reconnect. {@code
 * -Dstillpoint.outage=N} extends the outage to N seconds.
 */
@Tag("DDB-12")
class OutageIT {
  private static final Duration OUTAGE =
      Duration.ofSeconds(Integer.getInteger("stillpoint.outage", 0));

  private final long seed = Workloads.seed("OutageIT");

  @Test
  void writesSurviveDatabaseOutage(@TempDir Path data) throws Exception {
    try (RestartableServer database = RestartableServer.start(TestServer.folder());
        ServerProcess server =
            ServerProcess.start(data, PostgresServers.homeConfig(database.port(), "postgres"));
        DynamoDbClient sdk = Workloads.connect(server)) {
      TableModel table = SdkTable.create(sdk, "load", Duration.ofSeconds(20));
      History history = new History("outage");
      try (Workload load = Workloads.start(sdk, table, history, seed)) {
        Workloads.awaitStarted(load, 500);
        database.stop();
        Deadline outage = Deadline.after(OUTAGE);
        Workloads.await(
            "backend:list reports CONNECTING",
            () -> server.shell("backend:list").contains("CONNECTING"));
        String health = server.shell("health:check");
        assertTrue(health.contains("is unreachable") && health.startsWith("1\n"), health);
        assertTrue(health.contains("'pg' is unavailable; see the check 'instances'"), health);
        String diagnosis = server.shell("instance:diag", "pg");
        assertTrue(diagnosis.contains("start it or check the network"), diagnosis);
        while (!outage.hasPassed()) {
          Workloads.awaitStarted(load, load.started() + 10);
        }
        database.start();
        Workloads.await(
            "backend:list reports SERVING", () -> server.shell("backend:list").contains("SERVING"));
        Workloads.awaitStarted(load, load.started() + 500);
        load.stop();
        load.await(Workloads.TIMEOUT);
      }
      String log = Files.readString(data.resolve("log/stillpoint.log"));
      assertTrue(log.contains("Instance pg is CONNECTING"), log);
      assertFalse(
          log.contains("maxLifetime"),
          "the log mentions a pool setting that operators cannot change");
      Dump dump = Workloads.dump(server, table);
      new HistoryChecker().check(history.entries(), List.of(dump)).assertAccepted();
    }
  }
}
