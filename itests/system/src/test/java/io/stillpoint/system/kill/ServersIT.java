package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.PostgresServers;
import io.stillpoint.tck.history.History;
import io.stillpoint.tck.history.check.Dump;
import io.stillpoint.tck.history.check.HistoryChecker;
import io.stillpoint.tck.history.check.IndexChecker;
import io.stillpoint.tck.history.check.TableModel;
import io.stillpoint.tck.history.load.Client;
import io.stillpoint.tck.history.load.SdkClient;
import io.stillpoint.tck.history.load.SdkTable;
import io.stillpoint.tck.history.load.Workload;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.IndexStatus;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;

/**
 * Spreads a workload over servers that share a PostgreSQL home instance, then kills one that has a
 * running backfill and a deferred drop. The remaining servers must finish both without losing
 * writes. {@code -Dstillpoint.servers=N} sets the number of servers.
 */
@Tag("kills")
@Tag("COORD-5")
@Tag("DDB-5")
@Tag("DDB-12")
@Tag("RT-11")
class ServersIT {
  /** A third of {@code -Dstillpoint.kills}, because each takeover waits for a lease to expire. */
  private static final int KILLS = Math.max(1, Workloads.KILLS / 3);

  private static final int SERVERS = Integer.getInteger("stillpoint.servers", 2);
  private static final Duration CREATE_TIMEOUT = Duration.ofSeconds(20);

  /** Large enough that the backfill is still running at the kill. */
  private static final int BACKFILL_ITEMS = 4_000;

  private final long seed = Workloads.seed("ServersIT");
  private final String database = TestServer.createDatabase();
  private final List<ServerProcess> servers = new ArrayList<>();

  @AfterEach
  void dropDatabase() {
    servers.forEach(ServerProcess::close);
    TestServer.dropDatabase(database);
  }

  @Test
  void remainingServersResumeWorkOfKilledServer(@TempDir Path folder) throws Exception {
    for (int i = 0; i < SERVERS; i++) {
      servers.add(
          ServerProcess.start(folder.resolve("server" + i), PostgresServers.homeConfig(database)));
    }
    History history = new History("servers");
    TableModel table;
    try (DynamoDbClient sdk = Workloads.connect(servers.get(0))) {
      table = SdkTable.create(sdk, "load", CREATE_TIMEOUT);
      Workloads.preload(sdk, table, history, BACKFILL_ITEMS);
    }
    List<Client> clients = new ArrayList<>();
    for (ServerProcess server : servers) {
      clients.add(new SdkClient(Workloads.connect(server), table));
    }
    try (Client spread = RoundRobinClient.over(clients);
        Workload load = Workloads.start(spread, table, history, seed)) {
      for (int i = 0; i < KILLS; i++) {
        Workloads.awaitStarted(load, load.started() + 300);
        ServerProcess victim = killDuringBackfill(table, i, load);
        ServerProcess survivor = nextServer(victim);
        OnlineIndex.awaitTable(
            survivor, "load", t -> OnlineIndex.status(t, "late") == IndexStatus.ACTIVE);

        load.pause(Workloads.TIMEOUT);
        Dump dump = Workloads.dump(survivor, OnlineIndex.with(table, "late"));
        assertTrue(
            dump.indexes().get("late").size() >= BACKFILL_ITEMS,
            "every preloaded item has an index entry");
        assertEquals(List.of(), IndexChecker.check(dump));
        load.resume();
        victim.start();
        OnlineIndex.drop(victim, table, "late");
      }
      Workloads.awaitStarted(load, load.started() + 300);
      load.stop();
      load.await(Workloads.TIMEOUT);
    }
    for (ServerProcess server : servers) {
      new HistoryChecker()
          .check(history.entries(), List.of(Workloads.dump(server, table)))
          .assertAccepted();
    }
  }

  private ServerProcess nextServer(ServerProcess server) {
    return servers.get((servers.indexOf(server) + 1) % SERVERS);
  }

  /**
   * Kills the server that runs the backfill. Any server may claim that job, so each first deletes a
   * table whose drop is blocked by a reader.
   */
  private ServerProcess killDuringBackfill(TableModel table, int round, Workload load)
      throws Exception {
    ServerProcess victim;
    List<String> held = new ArrayList<>();
    try (Connection reader = TestServer.connect(database);
        Statement statement = reader.createStatement()) {
      reader.setAutoCommit(false);
      for (ServerProcess server : servers) {
        String name = "held" + round + "-" + servers.indexOf(server);
        held.add(name);
        try (DynamoDbClient sdk = Workloads.connect(server)) {
          SdkTable.create(sdk, name, CREATE_TIMEOUT);
          statement.execute("SELECT FROM stillpoint.t_" + id(name) + "_items");
          sdk.deleteTable(d -> d.tableName(name));
          assertEquals(
              TableStatus.DELETING,
              sdk.describeTable(d -> d.tableName(name)).table().tableStatus());
        }
      }
      OnlineIndex.add(servers.get(round % SERVERS), table, "late");
      victim = awaitBackfillOwner();
      victim.kill();
      reader.rollback();
    }
    awaitTakeover(round, load);
    try (DynamoDbClient sdk = Workloads.connect(nextServer(victim))) {
      Workloads.await(
          "the deferred drops complete",
          () -> Collections.disjoint(sdk.listTables().tableNames(), held));
    }
    assertEquals(
        0,
        queryLong("SELECT count(*) FROM stillpoint.tables WHERE name LIKE 'held%'"),
        "catalog rows of the dropped tables");
    return victim;
  }

  /**
   * Suspends the load for most of the dead server's lease, and resumes it for the rest of the
   * backfill.
   */
  private void awaitTakeover(int round, Workload load) throws Exception {
    Workloads.awaitStarted(load, load.started() + 1_000);
    load.pause(Workloads.TIMEOUT);
    String takeovers =
        "SELECT count(*) FROM stillpoint.jobs WHERE queue = 'index-build' AND generation > 1";
    Workloads.await("another server takes over the backfill", () -> queryLong(takeovers) > round);
    load.resume();
  }

  private String id(String table) throws SQLException {
    return queryString(
        "SELECT replace(id::text, '-', '') FROM stillpoint.tables WHERE name = '" + table + "'");
  }

  /**
   * Waits until a server claims the backfill, and identifies it by the process ID in the owner
   * name.
   */
  private ServerProcess awaitBackfillOwner() throws Exception {
    String owners =
        "SELECT coalesce(max(split_part(owner, ' ', 2)), '0') FROM stillpoint.jobs"
            + " WHERE queue = 'index-build' AND state = 'CLAIMED'";
    Workloads.await("a server claims the backfill", () -> queryLong(owners) > 0);
    long process = queryLong(owners);
    return servers.stream()
        .filter(server -> server.pid() == process)
        .findAny()
        .orElseThrow(() -> new AssertionError("the backfill finished before the kill"));
  }

  private long queryLong(String select) throws SQLException {
    return Long.parseLong(queryString(select));
  }

  private String queryString(String select) throws SQLException {
    try (Connection connection = TestServer.connect(database);
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(select)) {
      rows.next();
      return rows.getString(1);
    }
  }
}
