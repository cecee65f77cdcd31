package io.stillpoint.bench;

import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.load.Wrk;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.server.CassandraServer;
import io.stillpoint.bench.server.MongoServer;
import io.stillpoint.bench.server.PostgresServer;
import io.stillpoint.bench.server.Scratch;
import io.stillpoint.bench.server.ServerKind;
import io.stillpoint.bench.server.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures the maximum request latency while a backend's bundle is replaced under load. That
 * includes the whole pause, with the compatibility check.
 */
final class BundleUpdateBenchmark {
  private static final int UPDATES = 10;
  private static final int PARTITIONS = 200;
  private static final Duration WARM_UP = Duration.ofSeconds(20);
  private static final int MAX_PAUSE_MILLIS = 2000;

  private BundleUpdateBenchmark() {}

  static void run(Report report) throws Exception {
    try (Scratch folder = Scratch.create("update")) {
      measure(report, folder, "sqlite", "SQLite", 1000);
    }
  }

  static void runOnPostgres(Report report) throws Exception {
    try (PostgresServer postgres = new PostgresServer();
        Scratch folder = Scratch.create("update")) {
      postgres.addDelay(Duration.ofMillis(5));
      postgres.configureAsHome(folder);
      measure(report, folder, "postgres", "a PostgreSQL home 5 ms away", MAX_PAUSE_MILLIS);
    }
  }

  static void runOnMongo(Report report) throws Exception {
    try (MongoServer mongo = new MongoServer();
        Scratch folder = Scratch.create("update")) {
      mongo.configureAsDefault(folder);
      measure(report, folder, "mongodb", "MongoDB", MAX_PAUSE_MILLIS);
    }
  }

  static void runOnCassandra(Report report) throws Exception {
    try (CassandraServer cassandra = new CassandraServer();
        Scratch folder = Scratch.create("update")) {
      cassandra.configureAsDefault(folder);
      measure(report, folder, "cassandra", "Cassandra", MAX_PAUSE_MILLIS);
    }
  }

  private static void measure(
      Report report, Scratch folder, String backend, String title, int goalMillis)
      throws Exception {
    report.heading("update: %d bundle updates under puts and gets, on %s", UPDATES, title);
    try (ServerProcess server = ServerProcess.startOn(folder, "")) {
      server.shell().awaitInstances();
      BenchTable.createTable(server.client());
      BenchTable.load(server.client(), PARTITIONS);
      Wrk wrk = new Wrk(server.client().endpoint(), "mixed", PARTITIONS);
      wrk.run(WARM_UP);
      double maxMillis = 0;
      for (int i = 1; i <= UPDATES; i++) {
        Path jar =
            ServerKind.copyModifiedBundle("", backend, folder.resolve(backend + "-" + i + ".jar"));
        List<String> output = new ArrayList<>();
        Wrk.Result result =
            wrk.runDuring(
                () -> output.addAll(server.shell().run("backend:update", jar.toString())));
        report.line("%s", output.getLast());
        maxMillis = Math.max(maxMillis, result.maxMillis());
        report.line("update %d: slowest request %.0f ms; %s", i, result.maxMillis(), result);
      }
      report.evaluate(
          Goal.atMost("Slowest request during updates on " + title, "ms", goalMillis), maxMillis);
    }
  }
}
