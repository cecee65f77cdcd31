package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.tck.history.History;
import io.stillpoint.tck.history.check.HistoryChecker;
import io.stillpoint.tck.history.check.TableModel;
import io.stillpoint.tck.history.load.Client;
import io.stillpoint.tck.history.load.SdkClient;
import io.stillpoint.tck.history.load.SdkTable;
import io.stillpoint.tck.history.load.Workload;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * Upgrades two servers on PostgreSQL one at a time, and takes them back, under a checked workload.
 * It goes from this build to a derived one. With {@code -Dstillpoint.previous=ARCHIVE}, it goes
 * from that release, which must have the same formats, to this build.
 */
@Tag("HA-9")
class RollingUpgradeIT {
  private static final int OPERATIONS_PER_PHASE = 200;

  @TempDir Path folder;
  private final UrlServers deployment = new UrlServers();
  private final History history = new History("upgrade");
  private List<ServerProcess> servers;
  private TableModel table;

  private final List<Client> clients = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    clients.forEach(Client::close);
    deployment.close();
  }

  @Test
  void keepsServingWhileOneServerIsUpgradedAndTakenBack() throws Exception {
    upgradeAndGoBack(1);
  }

  @Test
  @Tag("slow")
  void keepsServingWhileAllServersAreUpgradedAndTakenBack() throws Exception {
    upgradeAndGoBack(2);
  }

  private void upgradeAndGoBack(int upgraded) throws Exception {
    String archive = System.getProperty("stillpoint.previous", "");
    Path other = folder.resolve("build");
    Build older = archive.isEmpty() ? Build.current() : Build.unpack(Path.of(archive), other);
    Build newer = archive.isEmpty() ? older.deriveNext(other) : Build.current();
    String url = deployment.newDatabase();
    servers =
        List.of(
            deployment.start(folder.resolve("a"), url, older),
            deployment.start(folder.resolve("b"), url, older));
    try (DynamoDbClient sdk = Workloads.connect(servers.get(0))) {
      table = SdkTable.create(sdk, "load", Workloads.TIMEOUT);
    }
    CountingLoad.createTable(servers.get(0));
    servers.forEach(server -> clients.add(connect(server)));

    long seed = Workloads.seed("RollingUpgradeIT");
    try (Workload load = Workloads.start(RoundRobinClient.over(clients), table, history, seed)) {
      runPhase(load);
      replace(0, newer, load);
      String listed = servers.get(1).command("server:list");
      assertTrue(listed.contains(older.version()) && listed.contains(newer.version()), listed);
      for (int index = 1; index < upgraded; index++) {
        replace(index, newer, load);
      }
      for (int index = 0; index < upgraded; index++) {
        replace(index, older, load);
      }
      load.stop();
      load.resume();
      load.await(Workloads.TIMEOUT);
    }
    new HistoryChecker()
        .check(history.entries(), List.of(Workloads.dump(servers.get(0), table)))
        .assertAccepted();
  }

  /**
   * Restarts a server on a build, and then runs the workload through both servers. The counters
   * fail on any error, which the workload would accept.
   */
  private void replace(int index, Build build, Workload load) throws Exception {
    ServerProcess server = servers.get(index);
    CountingLoad throughOther = new CountingLoad(List.of(servers.get(1 - index)));
    try (throughOther) {
      assertEquals(0, server.stop());
      server.use(build).start();
      clients.set(index, connect(server)).close();
      CountingLoad throughBoth = new CountingLoad(servers);
      try (throughBoth) {
        load.resume();
        runPhase(load);
      }
    }
  }

  /** Ends with a pause, because the workload would take the processors from a starting server. */
  private static void runPhase(Workload load) throws Exception {
    Workloads.awaitStarted(load, load.started() + OPERATIONS_PER_PHASE);
    load.pause(Workloads.TIMEOUT);
  }

  private Client connect(ServerProcess server) {
    return new SdkClient(Workloads.connect(server), table);
  }
}
