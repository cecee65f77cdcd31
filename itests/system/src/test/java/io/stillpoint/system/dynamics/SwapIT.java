package io.stillpoint.system.dynamics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.postgres.TestServer;
import io.stillpoint.system.PostgresServers;
import io.stillpoint.system.Waits;
import io.stillpoint.system.kill.Loads;
import io.stillpoint.system.kill.ServerProcess;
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

/**
 * An operator moves a table between databases by the shell's commands, while clients write to it,
 * read it and query its indexes.
 */
@Tag("RT-5")
@Tag("OPS-3")
class SwapIT {
  private static final int CONNECTIONS = 16;
  private static final int ITEMS = 2_000;
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  /** Operations that the load gets through on each side. */
  private static final int STEP = 200;

  private final List<String> databases =
      List.of(
          TestServer.createDatabase(), TestServer.createDatabase(), TestServer.createDatabase());
  private final History history = new History("swap");

  @AfterEach
  void dropDatabases() {
    databases.forEach(TestServer::dropDatabase);
  }

  private ServerProcess serve(Path data, String home) throws IOException, InterruptedException {
    Path etc = Files.createDirectories(data.resolve("etc"));
    for (Map.Entry<String, List<String>> file : PostgresServers.three(home, databases).entrySet()) {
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

  private Workload load(CountedClient client, String process, String table) {
    return Workload.start(
        LoadPlan.underLoad(Long.MAX_VALUE).withThreads(CONNECTIONS),
        client,
        history,
        process,
        table);
  }

  private static void awaitAcknowledged(CountedClient client) {
    long before = client.acknowledged();
    Waits.until(
        STEP + " operations were acknowledged", () -> client.acknowledged() - before >= STEP);
  }

  private static void move(ServerProcess server, String to) throws Exception {
    server.command("backend:swap", "load", "--to", to);
    requireHeld(server, to);
  }

  private static void requireHeld(ServerProcess server, String on) throws Exception {
    String held = server.command("swap:status", "load", "--wait", "--json");
    assertTrue(held.contains("\"on\":\"" + on + "\""), held);
    assertTrue(held.contains("\"state\":\"CUT_OVER\""), held);
    String tables = server.command("table:list", "--json");
    assertTrue(tables.contains("\"name\":\"load\",\"instance\":\"" + on + "\""), tables);
  }

  private static void finish(ServerProcess server) throws Exception {
    server.command("swap:finish", "load");
    String ended = server.command("swap:status", "load", "--wait", "--json");
    assertTrue(ended.contains("\"state\":\"ENDED\""), ended);
  }

  private void judge(DynamoDbClient sdk, TableModel table) {
    assertEquals(
        List.of(), LoadedTable.errors(history.entries()).limit(5).toList(), "[client errors]");
    new HistoryChecker()
        .check(history.entries(), List.of(SdkTable.dump(sdk, table)))
        .assertAccepted();
    System.out.println(
        history.entries().size()
            + " operations; the longest took "
            + LoadedTable.longestMillis(history.entries())
            + " ms");
  }

  @Test
  void aTableGoesFromSqliteOverPostgresAndBackWhileItServes(@TempDir Path data) throws Exception {
    try (ServerProcess server = serve(data, "local");
        DynamoDbClient sdk = SdkClient.connect(server.endpoint(), PATIENCE, CONNECTIONS)) {
      awaitInstance(server, "pg");
      awaitInstance(server, "apart");
      TableModel table = SdkTable.create(sdk, "load", PATIENCE);
      Loads.fill(sdk, table, history, ITEMS);
      CountedClient client = new CountedClient(new SdkClient(sdk, table));
      try (Workload load = load(client, "first", table.name())) {
        awaitAcknowledged(client);
        move(server, "pg");
        awaitAcknowledged(client);
        finish(server);
        move(server, "apart");
        awaitAcknowledged(client);
        server.command("swap:back", "load");
        requireHeld(server, "pg");
        finish(server);
        move(server, "local");
        awaitAcknowledged(client);
        load.stop();
        load.await(Loads.BOUND);
      }
      judge(sdk, table);
    }
  }

  /** The second server is told nothing: it finds the table where it is. */
  @Test
  @Tag("layouts")
  void twoServersFollowTheTable(@TempDir Path one, @TempDir Path two) throws Exception {
    try (ServerProcess server = serve(one, "pg");
        ServerProcess other = serve(two, "pg");
        DynamoDbClient sdk = SdkClient.connect(server.endpoint(), PATIENCE, CONNECTIONS);
        DynamoDbClient otherSdk = SdkClient.connect(other.endpoint(), PATIENCE, CONNECTIONS)) {
      awaitInstance(server, "apart");
      awaitInstance(other, "apart");
      TableModel table = SdkTable.create(sdk, "load", PATIENCE);
      Loads.fill(sdk, table, history, ITEMS);
      CountedClient client = new CountedClient(new SdkClient(sdk, table));
      CountedClient otherClient = new CountedClient(new SdkClient(otherSdk, table));
      try (Workload load = load(client, "first", table.name());
          Workload otherLoad = load(otherClient, "second", table.name())) {
        awaitAcknowledged(otherClient);
        move(server, "apart");
        awaitAcknowledged(client);
        awaitAcknowledged(otherClient);
        other.command("swap:back", "load");
        requireHeld(other, "pg");
        awaitAcknowledged(client);
        awaitAcknowledged(otherClient);
        load.stop();
        otherLoad.stop();
        load.await(Loads.BOUND);
        otherLoad.await(Loads.BOUND);
      }
      judge(sdk, table);
    }
  }
}
