package io.stillpoint.bench;

import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.measure.Samples;
import io.stillpoint.bench.server.ServerKind;
import io.stillpoint.bench.server.ServerProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Measures how long bin/stillpoint takes to start a server and to run one shell command. */
final class StartupBenchmark {
  private static final int STARTS = 7;
  private static final int WARM_UP_COMMANDS = 3;
  private static final int COMMANDS = 15;

  private StartupBenchmark() {}

  /** Starts servers on new data folders: the OSGi cache is cold, but the page cache is warm. */
  static void runServer(Report report) throws Exception {
    report.heading("start: bin/stillpoint on a new data folder, %d times", STARTS);
    List<Double> seconds = new ArrayList<>();
    for (int i = 0; i < STARTS; i++) {
      try (ServerProcess server = ServerProcess.start(ServerKind.STILLPOINT)) {
        seconds.add(server.timeToFirstResponse().toNanos() / 1e9);
        report.line("start %d: %.2f s", i + 1, seconds.get(i));
      }
    }
    report.evaluate(Goal.atMost("Cold start to first response", "s", 2.5), new Samples(seconds));
  }

  static void runShell(Report report) throws Exception {
    report.heading("shell: bin/stillpoint table:list, %d times, each in a new JVM", COMMANDS);
    try (ServerProcess server = ServerProcess.start(ServerKind.STILLPOINT)) {
      BenchTable.createTable(server.client());
      List<Double> seconds = new ArrayList<>();
      for (int i = -WARM_UP_COMMANDS; i < COMMANDS; i++) {
        long start = System.nanoTime();
        List<String> output = server.shell().run("table:list");
        double elapsed = (System.nanoTime() - start) / 1e9;
        if (output.stream().noneMatch(line -> line.startsWith("bench "))) {
          throw new IOException("table:list does not list the table: " + output);
        }
        if (i >= 0) {
          seconds.add(elapsed);
          report.line("command %d: %.3f s", i + 1, elapsed);
        }
      }
      report.evaluate(Goal.atMost("One-shot command", "s", 0.4), new Samples(seconds));
    }
  }
}
