package io.stillpoint.bench;

import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.measure.Samples;
import io.stillpoint.bench.server.Scratch;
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

  /** Alternates three kinds of start, so that they see the same machine. The page cache is warm. */
  static void runServer(Report report) throws Exception {
    report.heading("start: bin/stillpoint to the first response, %d times", STARTS);
    List<Cost> firstStarts = new ArrayList<>();
    List<Cost> restarts = new ArrayList<>();
    List<Cost> development = new ArrayList<>();
    ServerProcess.cacheClasses("");
    try (Scratch used = Scratch.create("used")) {
      populate(used);
      for (int i = 0; i < STARTS; i++) {
        try (Scratch empty = Scratch.create("first")) {
          // Any -Xshare option turns off the class cache.
          firstStarts.add(measureAndStop(ServerProcess.startOn(empty, "-Xshare:auto")));
        }
        restarts.add(measureAndStop(ServerProcess.startOn(used, "")));
        development.add(measureAndStop(ServerProcess.start(ServerKind.DEVELOPMENT)));
      }
    }
    describe(report, "First start, without the class cache", firstStarts);
    describe(report, "Restart", restarts);
    describe(report, "--dev", development);
    report.evaluate(Goal.atMost("Start with --dev", "CPU s", 5), cpuSeconds(development));
  }

  /** What a start took. The processor time depends far less on the machine's other work. */
  private record Cost(double cpuSeconds, double seconds) {}

  private static Cost measureAndStop(ServerProcess server) throws IOException {
    try (server) {
      return new Cost(
          server.cpuTime().toNanos() / 1e9, server.timeToFirstResponse().toNanos() / 1e9);
    }
  }

  private static Samples cpuSeconds(List<Cost> costs) {
    return new Samples(costs.stream().map(Cost::cpuSeconds).toList());
  }

  private static void describe(Report report, String kind, List<Cost> costs) {
    report.line(
        "%s: median %.2f CPU seconds, in %.2f s",
        kind,
        cpuSeconds(costs).median(),
        new Samples(costs.stream().map(Cost::seconds).toList()).median());
  }

  /** Leaves a data folder with one table. */
  private static void populate(Scratch folder) throws Exception {
    try (ServerProcess server = ServerProcess.startOn(folder, "")) {
      BenchTable.createTable(server.client());
      BenchTable.load(server.client(), 1);
    }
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
