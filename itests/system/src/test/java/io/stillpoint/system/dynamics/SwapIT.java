package io.stillpoint.system.dynamics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.PostgresServers;
import io.stillpoint.system.kill.ServerProcess;
import io.stillpoint.system.kill.Workloads;
import io.stillpoint.tck.history.History;
import io.stillpoint.tck.history.check.HistoryChecker;
import io.stillpoint.tck.history.check.TableModel;
import io.stillpoint.tck.history.load.SdkClient;
import io.stillpoint.tck.history.load.SdkTable;
import io.stillpoint.tck.history.load.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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
    return ServerProcess.start(data, PostgresServers.threeInstanceConfig(home, databases));
  }

  private Workload load(CountingClient client, String process, String table) {
    return Workload.start(TableWorkload.plan(CONNECTIONS), client, history, process, table);
  }

  private static void swapTo(ServerProcess server, String to) throws Exception {
    server.command("swap:start", "load", "--to", to);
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
  void swapsToPostgresAndBackUnderLoad(@TempDir Path data) throws Exception {
    try (ServerProcess server = startServer(data, "local");
        TableWorkload load =
            TableWorkload.start(
                server.endpoint(), "load", TableWorkload.plan(8).withPerSecond(100))) {
      server.awaitServing("pg");
      load.awaitAcknowledged();
      swapTo(server, "pg");
      load.awaitAcknowledged();
      server.command("swap:back", "load");
      assertCutOver(server, "local");
      load.finishAndCheck();
    }
  }

  @Test
  @Tag("slow")
  void swapsThroughBothPostgresLayoutsUnderLoad(@TempDir Path data) throws Exception {
    try (ServerProcess server = startServer(data, "local");
        DynamoDbClient sdk = SdkClient.connect(server.endpoint(), TIMEOUT, CONNECTIONS)) {
      server.awaitServing("pg");
      server.awaitServing("apart");
      TableModel table = SdkTable.create(sdk, "load", TIMEOUT);
      Workloads.preload(sdk, table, history, ITEMS);
      CountingClient client = new CountingClient(new SdkClient(sdk, table));
      try (Workload load = load(client, "first", table.name())) {
        client.awaitAcknowledged();
        swapTo(server, "pg");
        client.awaitAcknowledged();
        finish(server);
        swapTo(server, "apart");
        client.awaitAcknowledged();
        server.command("swap:back", "load");
        assertCutOver(server, "pg");
        finish(server);
        swapTo(server, "local");
        client.awaitAcknowledged();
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
      server.awaitServing("apart");
      other.awaitServing("apart");
      TableModel table = SdkTable.create(sdk, "load", TIMEOUT);
      Workloads.preload(sdk, table, history, ITEMS);
      CountingClient client = new CountingClient(new SdkClient(sdk, table));
      CountingClient otherClient = new CountingClient(new SdkClient(otherSdk, table));
      try (Workload load = load(client, "first", table.name());
          Workload otherLoad = load(otherClient, "second", table.name())) {
        otherClient.awaitAcknowledged();
        swapTo(server, "apart");
        client.awaitAcknowledged();
        otherClient.awaitAcknowledged();
        other.command("swap:back", "load");
        assertCutOver(other, "pg");
        client.awaitAcknowledged();
        otherClient.awaitAcknowledged();
        load.stop();
        otherLoad.stop();
        load.await(Workloads.TIMEOUT);
        otherLoad.await(Workloads.TIMEOUT);
      }
      checkHistory(sdk, table);
    }
  }
}
