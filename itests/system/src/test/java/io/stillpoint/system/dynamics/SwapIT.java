package io.stillpoint.system.dynamics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.postgres.TestServer;
import io.stillpoint.system.PostgresServers;
import io.stillpoint.system.Waits;
import io.stillpoint.system.kill.ServerProcess;
import io.stillpoint.system.kill.Workloads;
import io.stillpoint.tck.history.History;
import io.stillpoint.tck.history.check.HistoryChecker;
import io.stillpoint.tck.history.check.TableModel;
import io.stillpoint.tck.history.load.LoadPlan;
import io.stillpoint.tck.history.load.SdkClient;
import io.stillpoint.tck.history.load.SdkTable;
import io.stillpoint.tck.history.load.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** Swaps a table between backends with shell commands while clients write, read and query it. */
@Tag("RT-5")
@Tag("OPS-3")
class SwapIT {
  private static final int CONNECTIONS = 16;
  private static final int ITEMS = 2_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** Number of operations to wait for between swaps. */
  private static final int STEP = 200;

  private final List<String> databases =
      List.of(
          TestServer.createDatabase(), TestServer.createDatabase(), TestServer.createDatabase());
  private final History history = new History("swap");

  @AfterEach
  void dropDatabases() {
    databases.forEach(TestServer::dropDatabase);
  }

  private ServerProcess startServer(Path data, String home)
      throws IOException, InterruptedException {
    Path etc = Files.createDirectories(data.resolve("etc"));
    for (Map.Entry<String, List<String>> file :
        PostgresServers.threeInstanceConfig(home, databases).entrySet()) {
      Files.write(etc.resolve(file.getKey()), file.getValue());
    }
    return ServerProcess.start(data);
  }

  private static void awaitInstance(ServerProcess server, String instance) {
    Waits.until(
        instance + " serves",
        () -> {
          try {
            return server
                .command("backend:list")
                .lines()
                .anyMatch(row -> row.startsWith(instance + " ") && row.contains("SERVING"));
          } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
          }
        });
  }

  private Workload load(CountingClient client, String process, String table) {
    return Workload.start(
        LoadPlan.standard(Long.MAX_VALUE).withThreads(CONNECTIONS),
        client,
        history,
        process,
        table);
  }

  private static void awaitAcknowledged(CountingClient client) {
    long before = client.acknowledged();
    Waits.until(
        STEP + " operations were acknowledged", () -> client.acknowledged() - before >= STEP);
  }

  private static void swapTo(ServerProcess server, String to) throws Exception {
    server.command("backend:swap", "load", "--to", to);
    assertCutOver(server, to);
  }

  private static void assertCutOver(ServerProcess server, String on) throws Exception {
    String held = server.command("swap:status", "load", "--wait", "--json");
    assertTrue(held.contains("\"servingInstance\":\"" + on + "\""), held);
    assertTrue(held.contains("\"state\":\"CUT_OVER\""), held);
    String tables = server.command("table:list", "--json");
    assertTrue(tables.contains("\"name\":\"load\",\"instance\":\"" + on + "\""), tables);
  }

  private static void finish(ServerProcess server) throws Exception {
    server.command("swap:finish", "load");
    String ended = server.command("swap:status", "load", "--wait", "--json");
    assertTrue(ended.contains("\"state\":\"ENDED\""), ended);
  }

  private void checkHistory(DynamoDbClient sdk, TableModel table) {
    assertEquals(
        List.of(), TableWorkload.errors(history.entries()).limit(5).toList(), "[client errors]");
    new HistoryChecker()
        .check(history.entries(), List.of(SdkTable.dump(sdk, table)))
        .assertAccepted();
    System.out.println(
        history.entries().size()
            + " operations; the longest took "
            + TableWorkload.longestMillis(history.entries())
            + " ms");
  }

  @Test
  void swapsFromSqliteToPostgresAndBackUnderLoad(@TempDir Path data) throws Exception {
    try (ServerProcess server = startServer(data, "local");
        DynamoDbClient sdk = SdkClient.connect(server.endpoint(), TIMEOUT, CONNECTIONS)) {
      awaitInstance(server, "pg");
      awaitInstance(server, "apart");
      TableModel table = SdkTable.create(sdk, "load", TIMEOUT);
      Workloads.preload(sdk, table, history, ITEMS);
      CountingClient client = new CountingClient(new SdkClient(sdk, table));
      try (Workload load = load(client, "first", table.name())) {
        awaitAcknowledged(client);
        swapTo(server, "pg");
        awaitAcknowledged(client);
        finish(server);
        swapTo(server, "apart");
        awaitAcknowledged(client);
        server.command("swap:back", "load");
        assertCutOver(server, "pg");
        finish(server);
        swapTo(server, "local");
        awaitAcknowledged(client);
        load.stop();
        load.await(Workloads.TIMEOUT);
      }
      checkHistory(sdk, table);
    }
  }

  /** The second server is not notified and must discover the table's new location. */
  @Test
  @Tag("layouts")
  void secondServerFollowsSwap(@TempDir Path one, @TempDir Path two) throws Exception {
    try (ServerProcess server = startServer(one, "pg");
        ServerProcess other = startServer(two, "pg");
        DynamoDbClient sdk = SdkClient.connect(server.endpoint(), TIMEOUT, CONNECTIONS);
        DynamoDbClient otherSdk = SdkClient.connect(other.endpoint(), TIMEOUT, CONNECTIONS)) {
      awaitInstance(server, "apart");
      awaitInstance(other, "apart");
      TableModel table = SdkTable.create(sdk, "load", TIMEOUT);
      Workloads.preload(sdk, table, history, ITEMS);
      CountingClient client = new CountingClient(new SdkClient(sdk, table));
      CountingClient otherClient = new CountingClient(new SdkClient(otherSdk, table));
      try (Workload load = load(client, "first", table.name());
          Workload otherLoad = load(otherClient, "second", table.name())) {
        awaitAcknowledged(otherClient);
        swapTo(server, "apart");
        awaitAcknowledged(client);
        awaitAcknowledged(otherClient);
        other.command("swap:back", "load");
        assertCutOver(other, "pg");
        awaitAcknowledged(client);
        awaitAcknowledged(otherClient);
        load.stop();
        otherLoad.stop();
        load.await(Workloads.TIMEOUT);
        otherLoad.await(Workloads.TIMEOUT);
      }
      checkHistory(sdk, table);
    }
  }
}
