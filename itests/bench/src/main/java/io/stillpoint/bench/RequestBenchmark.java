package io.stillpoint.bench;

import io.stillpoint.bench.baseline.FloorServer;
import io.stillpoint.bench.baseline.JdbcLoops;
import io.stillpoint.bench.baseline.SqliteRowStore;
import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.load.Wrk;
import io.stillpoint.bench.measure.Comparison;
import io.stillpoint.bench.measure.Contender;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.server.Client;
import io.stillpoint.bench.server.ServerKind;
import io.stillpoint.bench.server.ServerProcess;
import io.stillpoint.bench.server.SyncCounter;
import java.time.Duration;
import java.util.Map;

/**
 * Compares request throughput on SQLite with dynalite and dynoxide. Puts are also compared with a
 * JDBC loop and a {@link FloorServer}.
 *
 * @param operation put, get or query
 */
record RequestBenchmark(String operation, Report report) {
  private static final Duration WARM_UP = Duration.ofSeconds(20);

  /** Enough for the floor comparisons, which warm up each contender twice. */
  private static final Duration SHORT_WARM_UP = Duration.ofSeconds(10);

  private static final Duration RUN = Duration.ofSeconds(5);
  private static final int TRACED_PUTS = 50;

  /** Gives 100,000 keys, so that a run both inserts and replaces items. */
  private static final int PUT_PARTITIONS = 1000;

  private static final int READ_PARTITIONS = 200;
  private static final Map<String, String> NAMES =
      Map.of("put", "PutItem", "get", "GetItem", "query", "Query of 100 items");

  void run() throws Exception {
    report.heading(
        "%s: %s, 450-byte items, 32 connections, %d rounds of %d s after %d s of warm-up",
        operation, NAMES.get(operation), Comparison.ROUNDS, RUN.toSeconds(), WARM_UP.toSeconds());
    compareWith(ServerKind.DYNALITE, isPut() ? 1.5 : 2);
    compareWith(ServerKind.DYNOXIDE, isPut() ? 3 : 2);
    if (isPut()) {
      runFloor();
    }
  }

  /** Compares puts on Stillpoint, the floor server and the JDBC loop pairwise. */
  void runFloor() throws Exception {
    int keys = PUT_PARTITIONS * BenchTable.PER_PARTITION;
    try (ServerProcess server = ServerProcess.start(ServerKind.STILLPOINT);
        FloorServer floorServer = new FloorServer(new SqliteRowStore(), keys);
        SqliteRowStore rows = new SqliteRowStore()) {
      Contender stillpoint = prepare(server, SHORT_WARM_UP);
      Contender floor = floorServer.contender("put", PUT_PARTITIONS, SHORT_WARM_UP, RUN);
      Contender loop = Contender.timed("loop", SHORT_WARM_UP, RUN, JdbcLoops.sqlite(rows, keys));
      report.evaluate(Goal.atLeast("PutItem", "JDBC loop", 0.5), stillpoint, loop);
      report.show("PutItem", "floor", report.compare(stillpoint, floor).ratios(0, 1));
      report.show("floor", "JDBC loop", report.compare(floor, loop).ratios(0, 1));
      verifyPuts(server);
    }
  }

  /** Starts both servers on new folders, so that neither benefits from an earlier comparison. */
  private void compareWith(ServerKind kind, double goal) throws Exception {
    try (ServerProcess stillpoint = ServerProcess.start(ServerKind.STILLPOINT);
        ServerProcess peer = ServerProcess.start(kind)) {
      Comparison rounds = report.compare(prepare(stillpoint, WARM_UP), prepare(peer, WARM_UP));
      verifyPuts(stillpoint);
      verifyPuts(peer);
      report.evaluate(Goal.atLeast(NAMES.get(operation), kind.title(), goal), rounds.ratios(0, 1));
    }
  }

  /**
   * Creates the table. For puts, counts the server's syncs; for reads, loads and verifies items.
   */
  private Contender prepare(ServerProcess server, Duration warmUp) throws Exception {
    Client client = server.client();
    String name = server.kind().title();
    BenchTable.createTable(client);
    if (isPut()) {
      String syncs =
          SyncCounter.countDuring(server, TRACED_PUTS, sort -> BenchTable.put(client, 0, sort));
      report.line("%s: %s", name, syncs);
      return new Wrk(client.endpoint(), operation, PUT_PARTITIONS).contender(name, 0, warmUp, RUN);
    }
    BenchTable.load(client, READ_PARTITIONS);
    int minBytes =
        operation.equals("get")
            ? BenchTable.requireItem(client, READ_PARTITIONS - 1, 42)
            : BenchTable.requirePartition(client, READ_PARTITIONS - 1);
    return new Wrk(client.endpoint(), operation, READ_PARTITIONS)
        .contender(name, minBytes, warmUp, RUN);
  }

  /** Checks that the server stored the puts, by reading a partition that only wrk writes. */
  private void verifyPuts(ServerProcess server) throws Exception {
    if (isPut()) {
      BenchTable.requireAnyItem(server.client(), PUT_PARTITIONS - 1);
    }
  }

  private boolean isPut() {
    return operation.equals("put");
  }
}
