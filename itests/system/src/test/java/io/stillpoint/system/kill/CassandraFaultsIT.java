package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import io.stillpoint.cassandra.testing.CassandraCluster;
import io.stillpoint.cassandra.testing.CassandraNode;
import io.stillpoint.postgres.TestServer;
import io.stillpoint.system.CassandraServers;
import io.stillpoint.system.PostgresServers;
import io.stillpoint.tck.history.History;
import io.stillpoint.tck.history.Image;
import io.stillpoint.tck.history.Key;
import io.stillpoint.tck.history.Operation.Write;
import io.stillpoint.tck.history.Outcome;
import io.stillpoint.tck.history.check.Dump;
import io.stillpoint.tck.history.check.HistoryChecker;
import io.stillpoint.tck.history.check.Report;
import io.stillpoint.tck.history.check.TableModel;
import io.stillpoint.tck.history.load.LoadPlan;
import io.stillpoint.tck.history.load.SdkClient;
import io.stillpoint.tck.history.load.SdkTable;
import io.stillpoint.tck.history.load.Workload;
import io.stillpoint.tck.history.load.WorkloadSchema;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.IndexStatus;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;

/**
 * Runs transfers and a mixed workload through two servers on three Cassandra nodes, with
 * replication factor 3. Each round injects four faults, and requires transfers to continue during
 * each. It then checks the totals, the history and the indexes. The last round also takes the
 * quorum away.
 */
@Tag("ring")
@Tag("DDB-12")
class CassandraFaultsIT {
  private static final int ROUNDS = Integer.getInteger("stillpoint.ringRounds", 10);
  private static final int TRANSFERS_PER_STEP = 10;
  private static final String ADDED_INDEX = "added";

  /** Generous, because seven processes may share two busy cores. */
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /** Has ten times the default step limit, because each unknown outcome widens the search. */
  private static final HistoryChecker CHECKER =
      new HistoryChecker(200_000_000, 16, Duration.ofSeconds(10));

  private final long seed = Workloads.seed("CassandraFaultsIT");
  private final String home = TestServer.createDatabase();
  private final long startNanos = System.nanoTime();

  @AfterEach
  void dropDatabase() {
    TestServer.dropDatabase(home);
  }

  @Test
  void staysConsistentThroughNodeAndServerFaults(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path data) throws Exception {
    try (CassandraCluster cluster = CassandraCluster.start(3);
        ServerProcess first = startServer(data.resolve("first"), cluster);
        ServerProcess second = startServer(data.resolve("second"), cluster)) {

      List<ServerProcess> servers = List.of(first, second);
      for (int round = 1; round <= ROUNDS; round++) {
        runRound(round, cluster, servers.get(round % 2), servers.get(1 - round % 2));
      }
    }
  }

  private ServerProcess startServer(Path data, CassandraCluster cluster) throws Exception {
    Map<String, List<String>> config = new HashMap<>(PostgresServers.homeConfig(home));
    List<String> ring = new ArrayList<>(cluster.config("ring", "faults"));
    // On a busy machine, several schema changes do not fit into one CreateTable request.
    ring.add("cqlTables=1");
    config.put(CassandraServers.FILE, ring);
    config.put("stillpoint.cfg", List.of("home=pg", "default=ring"));
    return ServerProcess.start(data, config);
  }

  private void runRound(
      int round, CassandraCluster cluster, ServerProcess survivor, ServerProcess victim)
      throws Exception {
    History history = new History("round" + round);
    TableModel table = createAccounts(survivor, "round" + round, history);
    try (Clients onSurvivor = new Clients(survivor, table, history, seed + 2L * round);
        Clients onVictim = new Clients(victim, table, history, seed + 2L * round + 1)) {
      awaitProgress("round " + round + " started", onSurvivor, onVictim);

      CassandraNode killed = cluster.nodes().get(round % 3);
      killed.kill();
      awaitProgress("node killed", onSurvivor, onVictim);
      restart(
          () -> {
            killed.start();
            cluster.awaitAllUp();
          },
          onSurvivor,
          onVictim);
      awaitProgress("node restarted", onSurvivor, onVictim);

      CassandraNode frozen = cluster.nodes().get((round + 1) % 3);
      frozen.freeze();
      awaitProgress("node frozen", onSurvivor, onVictim);
      if (round == ROUNDS) {
        killed.freeze();
        onSurvivor.assertWriteFails();
        killed.thaw();
      }
      frozen.thaw();
      cluster.awaitAllUp();
      awaitProgress("node resumed", onSurvivor, onVictim);

      victim.kill();
      awaitProgress("server killed", onSurvivor);
      restart(() -> startAgain(victim), onSurvivor, onVictim);
      awaitProgress("server restarted", onSurvivor, onVictim);

      // The frozen server's writes in flight do not maintain the new index.
      victim.signal("STOP");
      table = addIndex(survivor, table);
      awaitProgress("server frozen across UpdateTable", onSurvivor);
      // Stop first: later writes would repair the index entries that a stale write missed.
      onSurvivor.finishAndCheck();
      onVictim.stop();
      victim.signal("CONT");
      onVictim.finishAndCheck();
    }
    Report report = CHECKER.check(history.entries(), List.of(stableDump(cluster, survivor, table)));
    report.assertAccepted();
    assertEquals(List.of(), report.weaklyChecked());
    log(
        report
            + "; "
            + history.entries().stream()
                .collect(
                    Collectors.groupingBy(
                        entry -> entry.outcome().getClass().getSimpleName(),
                        Collectors.counting())));
  }

  private TableModel createAccounts(ServerProcess server, String name, History history)
      throws Exception {
    TableModel table = WorkloadSchema.model(name);
    try (DynamoDbClient sdk = Workloads.connect(server)) {
      retryUntil(
          "the table is active",
          () -> {
            try {
              return sdk.describeTable(request -> request.tableName(name)).table().tableStatus()
                  == TableStatus.ACTIVE;
            } catch (ResourceNotFoundException absent) {
              SdkTable.create(sdk, name, TIMEOUT);
              return true;
            }
          });
      new Transfers(new SdkClient(sdk, table), name, history).openAccounts();
      return table;
    }
  }

  private TableModel addIndex(ServerProcess server, TableModel table) throws Exception {
    try (DynamoDbClient sdk = Workloads.connect(server)) {
      retryUntil(
          "the index is active",
          () -> {
            IndexStatus status =
                OnlineIndex.status(
                    sdk.describeTable(request -> request.tableName(table.name())).table(),
                    ADDED_INDEX);
            if (status == null) {
              OnlineIndex.add(server, table, ADDED_INDEX);
            }
            return status == IndexStatus.ACTIVE;
          });
    }
    return OnlineIndex.with(table, ADDED_INDEX);
  }

  /**
   * Dumps a table until two dumps agree, because a request whose client has timed out may still be
   * running.
   */
  private Dump stableDump(CassandraCluster cluster, ServerProcess server, TableModel table)
      throws Exception {
    // An index scan asks one replica, which may have missed writes. Reading all replicas repairs
    // it.
    SimpleStatement repair =
        SimpleStatement.newInstance("SELECT * FROM faults.entries_0")
            .setConsistencyLevel(ConsistencyLevel.ALL)
            .setPageSize(200);
    AtomicReference<Dump> latest = new AtomicReference<>();
    retryUntil(
        "the table stops changing",
        () -> {
          cluster.session().execute(repair).all();
          Dump dump = Workloads.dump(server, table);
          Dump previous = latest.getAndSet(dump);
          return previous != null
              && previous.items().equals(dump.items())
              && previous.indexes().equals(dump.indexes());
        });
    return latest.get();
  }

  /**
   * Repeats a step that is not part of the history. Any request can time out while the cluster
   * recovers.
   */
  private void retryUntil(String state, Callable<Boolean> step) throws Exception {
    Set<String> errors = new HashSet<>();
    Workloads.await(
        state,
        TIMEOUT,
        () -> {
          try {
            return step.call();
          } catch (SdkException | DriverException e) {
            String error = e.toString().replaceAll("Request ID: [^)]*", "");
            if (errors.add(error)) {
              log("retrying until " + state + ": " + error);
            }
            return false;
          }
        });
  }

  /**
   * Starts a process under a light load, because the full load would starve it on a small machine.
   */
  private static void restart(Executable start, Clients... all) throws Exception {
    for (Clients clients : all) {
      clients.transfers.throttle(true);
      clients.load.pause(TIMEOUT);
    }
    assertDoesNotThrow(start);
    for (Clients clients : all) {
      clients.transfers.throttle(false);
      clients.load.resume();
    }
  }

  /** Allows a second attempt, because a starved server can exceed its startup timeout. */
  private void startAgain(ServerProcess server) throws Exception {
    try {
      server.start();
    } catch (AssertionError e) {
      log("starting the server once more: " + e.getMessage());
      server.start();
    }
  }

  private void awaitProgress(String state, Clients... all) throws Exception {
    Map<Transfers, Long> targets = new HashMap<>();
    for (Clients clients : all) {
      targets.put(clients.transfers, clients.transfers.committed() + TRANSFERS_PER_STEP);
    }
    for (Map.Entry<Transfers, Long> target : targets.entrySet()) {
      Workloads.await(
          "transfers continue: " + state,
          TIMEOUT,
          () -> target.getKey().committed() >= target.getValue());
    }
    log(state);
  }

  private void log(String message) {
    System.out.printf("%6.1f s  %s%n", (System.nanoTime() - startNanos) / 1e9, message);
  }

  /** The clients of one server. They are separate, so that a frozen server blocks only its own. */
  private static final class Clients implements AutoCloseable {
    private final SdkClient client;
    private final String table;
    private final History history;
    private final Transfers transfers;
    private final Workload load;

    Clients(ServerProcess server, TableModel table, History history, long seed) {
      this.table = table.name();
      this.history = history;
      client = new SdkClient(Workloads.connect(server), table);
      transfers = new Transfers(client, table.name(), history);
      transfers.start(seed);
      load =
          Workload.start(
              new LoadPlan(seed, 2, Long.MAX_VALUE, 15, 20, 4, 0.05),
              client,
              history,
              "seed" + seed,
              table.name());
    }

    /**
     * Requires status 503 or 500. The history checker later verifies that 503 meant "not applied".
     */
    void assertWriteFails() {
      Write write = Write.put(new Key(table, "S:no quorum", "S:probe"), Image.v("probe"));
      History.Call call = history.invoke(write);
      Outcome outcome = client.execute(write);
      call.complete(outcome);
      assertTrue(
          outcome.toString().matches("(?s).*\\b50[03]\\b.*"), "without a quorum: " + outcome);
    }

    void stop() {
      load.stop();
      transfers.close();
    }

    void finishAndCheck() throws Exception {
      stop();
      load.await(TIMEOUT);
      transfers.finishAndCheck();
    }

    @Override
    public void close() {
      stop();
      client.close();
    }
  }
}
