package io.stillpoint.bench;

import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.load.Wrk;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.server.Scratch;
import io.stillpoint.bench.server.ServerKind;
import io.stillpoint.bench.server.ServerProcess;
import io.stillpoint.support.concurrent.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** Measures the maximum request latency while the SQLite bundle is replaced under load. */
final class BundleUpdateBenchmark {
  private static final int UPDATES = 10;
  private static final int PARTITIONS = 200;
  private static final Duration WARM_UP = Duration.ofSeconds(20);
  private static final Duration RUN = Duration.ofSeconds(8);

  private BundleUpdateBenchmark() {}

  static void run(Report report) throws Exception {
    report.heading("update: %d updates of the SQLite bundle under puts and gets", UPDATES);
    try (Scratch folder = Scratch.create("update");
        ServerProcess server = ServerProcess.startOn(folder, "")) {
      BenchTable.createTable(server.client());
      BenchTable.load(server.client(), PARTITIONS);
      Wrk wrk = new Wrk(server.client().endpoint(), "mixed", PARTITIONS);
      wrk.run(WARM_UP);
      double maxMillis = 0;
      for (int i = 1; i <= UPDATES; i++) {
        Path jar =
            ServerKind.copyModifiedBundle("", "sqlite", folder.resolve("sqlite-" + i + ".jar"));
        FutureTask<Wrk.Result> load = new FutureTask<>(() -> wrk.run(RUN));
        Threads.start("wrk", load);
        // wrk does not signal its first request, so give it time to start.
        TimeUnit.SECONDS.sleep(2);
        List<String> output = server.shell().run("backend:update", jar.toString());
        if (load.isDone()) {
          throw new IOException("The update outlasted the load: " + output);
        }
        report.line("%s", output.get(output.size() - 1));
        Wrk.Result result = load.get();
        maxMillis = Math.max(maxMillis, result.maxMillis());
        report.line("update %d: slowest request %.0f ms; %s", i, result.maxMillis(), result);
      }
      report.evaluate(Goal.atMost("Slowest request during updates", "ms", 1000), maxMillis);
    }
  }
}
