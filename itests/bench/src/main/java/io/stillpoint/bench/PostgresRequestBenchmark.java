package io.stillpoint.bench;

import io.stillpoint.bench.baseline.FloorServer;
import io.stillpoint.bench.baseline.JdbcLoops;
import io.stillpoint.bench.baseline.PostgresRowStore;
import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.load.Wrk;
import io.stillpoint.bench.measure.Comparison;
import io.stillpoint.bench.measure.Contender;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.measure.Samples;
import io.stillpoint.bench.server.PostgresServer;
import io.stillpoint.bench.server.Scratch;
import io.stillpoint.bench.server.ServerProcess;
import io.stillpoint.bench.server.Shell;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Compares PutItem and GetItem on PostgreSQL with a JDBC loop and a {@link FloorServer} that use
 * the same database. The floor shows how much of the difference is due to HTTP and the client.
 */
record PostgresRequestBenchmark(Report report, PostgresServer postgres) {
  private static final Duration WARM_UP = Duration.ofSeconds(15);
  private static final Duration RUN = Duration.ofSeconds(4);
  private static final int PARTITIONS = 200;
  private static final int KEYS = PARTITIONS * BenchTable.PER_PARTITION;
  private static final int SNAPSHOTS = 5;

  static void run(Report report) throws Exception {
    report.heading(
        "postgres-requests: 32 clients, 10 connections, %d rounds of %d s after %d s of warm-up",
        Comparison.ROUNDS, RUN.toSeconds(), WARM_UP.toSeconds());
    try (PostgresServer postgres = new PostgresServer()) {
      for (String operation : List.of("put", "get")) {
        new PostgresRequestBenchmark(report, postgres).measure(operation);
      }
    }
  }

  private void measure(String operation) throws Exception {
    try (Scratch folder = Scratch.create("requests")) {
      postgres.configureAsHome(folder);
      try (ServerProcess server = ServerProcess.startOn(folder, "")) {
        BenchTable.createTable(server.client());
        Wrk wrk = new Wrk(server.client().endpoint(), operation, PARTITIONS);
        if (operation.equals("put")) {
          compare("PutItem", wrk, 0);
        } else {
          BenchTable.load(server.client(), PARTITIONS);
          compare("GetItem", wrk, BenchTable.requireItem(server.client(), PARTITIONS - 1, 42));
          measureWithSnapshots(server.shell(), wrk, folder);
        }
      }
    }
  }

  private void compare(String name, Wrk wrk, int minBytes) throws Exception {
    boolean puts = wrk.operation().equals("put");
    try (FloorServer floor = new FloorServer(new PostgresRowStore(postgres, puts, KEYS), KEYS)) {
      Comparison rounds =
          report.compare(
              wrk.contender("stillpoint", minBytes, WARM_UP, RUN),
              Contender.timed("loop", WARM_UP, RUN, JdbcLoops.postgres(postgres, puts, KEYS)),
              floor.contender(wrk.operation(), PARTITIONS, WARM_UP, RUN));
      report.evaluate(Goal.atLeast(name, "JDBC loop", 0.6), rounds.ratios(0, 1));
      report.show(name, "floor", rounds.ratios(0, 2));
      report.show(name + " floor", "JDBC loop", rounds.ratios(2, 1));
    }
  }

  /** Compares p99 latency with the maximum number of open snapshots and with none (PG-4). */
  private void measureWithSnapshots(Shell shell, Wrk gets, Scratch folder) throws Exception {
    List<Double> ratios = new ArrayList<>();
    for (int round = 0; round < 3; round++) {
      Wrk.Result idle = gets.run(RUN);
      List<Process> exports = new ArrayList<>();
      try {
        for (int i = 0; i < SNAPSHOTS; i++) {
          String file = folder.resolve(round + "-" + i + ".jsonl").toString();
          exports.add(shell.start("snapshot:export", "bench", file, "--rate", "100"));
        }
        shell.awaitExports(SNAPSHOTS);
        Wrk.Result busy = gets.run(RUN);
        report.line("idle: %s; %d snapshots open: %s", idle, SNAPSHOTS, busy);
        ratios.add(busy.p99Millis() / idle.p99Millis());
      } finally {
        for (Process export : exports) {
          export.destroyForcibly().waitFor();
        }
        shell.closeSnapshots();
      }
    }
    report.evaluate(
        Goal.atMost("GetItem p99 with five open snapshots", "x idle", 2), new Samples(ratios));
  }
}
