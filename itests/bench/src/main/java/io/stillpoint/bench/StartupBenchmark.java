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
    List<Double> firstStarts = new ArrayList<>();
    List<Double> restarts = new ArrayList<>();
    List<Double> cassandraRatios = new ArrayList<>();
    try (Scratch all = Scratch.create("all");
        Scratch withoutCassandra = Scratch.create("without-cassandra")) {
      populate(all, "backend:list");
      populate(withoutCassandra, "backend:uninstall", "cassandra");
      for (int i = 0; i < STARTS; i++) {
        try (Scratch empty = Scratch.create("first")) {
          // Any -Xshare option turns off the class cache.
          firstStarts.add(secondsToStart(empty, "-Xshare:auto"));
        }
        restarts.add(secondsToStart(all, ""));
        double without = secondsToStart(withoutCassandra, "");
        cassandraRatios.add(restarts.get(i) / without);
        report.line(
            "first start %.2f s, restart %.2f s, without the Cassandra bundle %.2f s",
            firstStarts.get(i), restarts.get(i), without);
      }
    }
    report.evaluate(
        Goal.atMost("First start, without the class cache", "s", 2.5), new Samples(firstStarts));
    report.evaluate(
        Goal.atMost("Restart with all four backend bundles", "s", 1.5), new Samples(restarts));
    report.line(
        "Restart with / without the unconfigured Cassandra bundle: %.2f",
        new Samples(cassandraRatios).median());
  }

  /** Leaves a data folder with one table, after running a shell command on it. */
  private static void populate(Scratch folder, String... command) throws Exception {
    try (ServerProcess server = ServerProcess.startOn(folder, "")) {
      BenchTable.createTable(server.client());
      BenchTable.load(server.client(), 1);
      server.shell().run(command);
    }
  }

  private static double secondsToStart(Scratch folder, String javaOptions) throws Exception {
    try (ServerProcess server = ServerProcess.startOn(folder, javaOptions)) {
      return server.timeToFirstResponse().toNanos() / 1e9;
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
