package io.stillpoint.bench;

import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.load.BulkLoader;
import io.stillpoint.bench.load.Wrk;
import io.stillpoint.bench.measure.Comparison;
import io.stillpoint.bench.measure.Contender;
import io.stillpoint.bench.measure.Contender.Measurement;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.server.Scratch;
import io.stillpoint.bench.server.ServerProcess;
import io.stillpoint.bench.server.Shell;
import java.io.IOException;
import java.time.Duration;

/** Measures how a rate-limited export affects the p99 latency of concurrent PutItem requests. */
final class PacedExportBenchmark {
  private static final int PARTITIONS = 1_000;

  /** Items per second; low enough for the export to outlast a run. */
  private static final String RATE = "1500";

  private static final Duration WARM_UP = Duration.ofSeconds(20);
  private static final Duration RUN = Duration.ofSeconds(60);

  private PacedExportBenchmark() {}

  static void run(Report report) throws Exception {
    report.heading(
        "paced: PutItem with and without snapshot:export --rate %s, %d rounds of %d s",
        RATE, Comparison.ROUNDS, RUN.toSeconds());
    try (Scratch folder = Scratch.create("paced")) {
      BulkLoader.createOnSqlite(
          folder, BulkLoader::item, BulkLoader.shuffled(PARTITIONS * BenchTable.PER_PARTITION));
      try (ServerProcess server = ServerProcess.startOn(folder, "")) {
        Wrk puts = new Wrk(server.client().endpoint(), "put", PARTITIONS);
        Contender idle =
            Contender.timed("no export", WARM_UP, RUN, time -> puts.run(time).tailLatency());
        report.evaluate(
            Goal.atMost("PutItem p99 during a paced export", "x no export", 1.5),
            new Contender(
                "export", idle.warmUp(), () -> runWithExport(server.shell(), folder, puts)),
            idle);
      }
    }
  }

  private static Measurement runWithExport(Shell shell, Scratch folder, Wrk puts) throws Exception {
    // The name can be reused, because a canceled export never publishes its file.
    String file = folder.resolve("bench.jsonl").toString();
    Process export =
        shell.start("snapshot:export", "bench", file, "--rate", RATE, "--force-snapshot");
    try {
      shell.awaitExports(1);
      Measurement latency = puts.run(RUN).tailLatency();
      if (!export.isAlive()) {
        throw new IOException("The export finished before the load did");
      }
      return latency;
    } finally {
      export.destroyForcibly().waitFor();
      shell.closeSnapshots();
    }
  }
}
