package io.stillpoint.bench;

import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.load.Wrk;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.server.Client;
import io.stillpoint.bench.server.PostgresServer;
import io.stillpoint.bench.server.Scratch;
import io.stillpoint.bench.server.ServerProcess;
import java.time.Duration;

/** Compares a parameterized SELECT by primary key with GetItem on the same server. */
final class PartiqlBenchmark {
  private static final Duration WARM_UP = Duration.ofSeconds(8);
  private static final Duration RUN = Duration.ofSeconds(2);
  private static final int PARTITIONS = 50;

  private PartiqlBenchmark() {}

  static void run(Report report) throws Exception {
    try (Scratch folder = Scratch.create("partiql")) {
      measure(report, "SQLite", folder);
    }
    try (PostgresServer postgres = new PostgresServer();
        Scratch folder = Scratch.create("partiql")) {
      postgres.configureAsHome(folder);
      measure(report, "PostgreSQL", folder);
    }
  }

  private static void measure(Report report, String backend, Scratch folder) throws Exception {
    report.heading("partiql: %s, 450-byte items, 32 connections", backend);
    try (ServerProcess server = ServerProcess.startOn(folder, "")) {
      Client client = server.client();
      BenchTable.createTable(client);
      BenchTable.load(client, PARTITIONS);
      int bytes = BenchTable.requireItem(client, PARTITIONS - 1, 42);
      report.evaluate(
          Goal.atLeast("SELECT by key on " + backend, "GetItem", 0.8),
          new Wrk(client.endpoint(), "select", PARTITIONS).contender("SELECT", bytes, WARM_UP, RUN),
          new Wrk(client.endpoint(), "eventual", PARTITIONS)
              .contender("GetItem", bytes, WARM_UP, RUN));
    }
  }
}
