package io.stillpoint.bench;

import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.load.Wrk;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.measure.Samples;
import io.stillpoint.bench.server.PostgresServer;
import io.stillpoint.bench.server.Scratch;
import io.stillpoint.bench.server.ServerProcess;
import io.stillpoint.bench.server.Shell;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Measures how open snapshots affect the latency of GetItem on PostgreSQL. */
record OpenSnapshotsBenchmark(Report report) {
  private static final Duration WARM_UP = Duration.ofSeconds(15);
  private static final Duration RUN = Duration.ofSeconds(4);
  private static final int PARTITIONS = 200;

  private static final int SNAPSHOTS = 5;

  static void run(Report report) throws Exception {
    report.heading("postgres-open-snapshots: GetItem by 32 clients");
    try (PostgresServer postgres = new PostgresServer();
        Scratch folder = Scratch.create("snapshots")) {
      postgres.configureAsHome(folder);
      try (ServerProcess server = ServerProcess.startOn(folder, "")) {
        BenchTable.createTable(server.client());
        BenchTable.load(server.client(), PARTITIONS);
        Wrk gets = new Wrk(server.client().endpoint(), "get", PARTITIONS);
        report.line("warm-up: %s", gets.run(WARM_UP));
        new OpenSnapshotsBenchmark(report).measureWithSnapshots(server.shell(), gets, folder);
      }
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
          exports.add(
              shell.start("snapshot:export", "bench", file, "--rate", "100", "--force-snapshot"));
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
