package io.stillpoint.bench;

import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.load.Wrk;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.server.MongoServer;
import io.stillpoint.bench.server.PostgresServer;
import io.stillpoint.bench.server.Scratch;
import io.stillpoint.bench.server.ServerProcess;
import java.io.IOException;
import java.time.Duration;

/**
 * Checks that a table's sequencer and archiver keep up with the table's highest write rates.
 *
 * @param build another build to measure, or empty
 */
record SequencerBenchmark(Report report, String build) {
  private static final int PARTITIONS = 100;
  private static final int BATCH_ITEMS = 25;
  private static final Duration RUN =
      Duration.ofSeconds(Integer.getInteger("stillpoint.bench.seconds", 10));

  void runOnSqlite() throws Exception {
    try (Scratch folder = Scratch.create("sequencer")) {
      run(folder, "SQLite");
    }
  }

  void runOnPostgres() throws Exception {
    try (Scratch folder = Scratch.create("sequencer");
        PostgresServer postgres = new PostgresServer()) {
      postgres.configureAsHome(folder);
      run(folder, "PostgreSQL");
    }
  }

  void runOnMongo() throws Exception {
    try (Scratch folder = Scratch.create("sequencer");
        MongoServer mongo = new MongoServer()) {
      mongo.configureAsDefault(folder);
      run(folder, "MongoDB");
    }
  }

  private void run(Scratch folder, String backend) throws Exception {
    report.heading("sequencer on %s: 450-byte items, new and old images", backend);
    try (ServerProcess server = ServerProcess.startOn(folder, "", build)) {
      server.shell().awaitInstances();
      BenchTable.createTable(server.client());
      ChangeLogBenchmark stream = new ChangeLogBenchmark(report, server.client(), backend);
      stream.setStream(true);
      // The first run also warms up the server.
      measure(stream, "batch", 32, BATCH_ITEMS);
      measure(stream, "put", 512, 1);
      measure(stream, "batch", 128, BATCH_ITEMS);
      measureArchiver(stream);
    }
  }

  /** Writes at full speed, and then times a request that first sequences whatever is left. */
  private void measure(ChangeLogBenchmark stream, String operation, int connections, int items)
      throws Exception {
    Wrk.Result writes =
        new Wrk(stream.client().endpoint(), operation, PARTITIONS)
            .run(RUN, connections, Wrk.newRunId());
    double seconds = sequenceBacklog(stream);
    String load = operation + " on " + connections + " connections";
    report.line(
        "%s: %,.0f items/s, %d requests failed", load, writes.perSecond() * items, writes.failed());
    report.evaluate(
        Goal.atMost("Backlog after " + load + ", " + stream.backend(), "s", 1), seconds);
  }

  /** Sequences all earlier writes, and returns the seconds that this took. */
  static double sequenceBacklog(ChangeLogBenchmark stream) throws Exception {
    long start = System.nanoTime();
    for (int attempt = 1; ; attempt++) {
      try {
        stream.latestIterators();
        return (System.nanoTime() - start) / 1e9;
      } catch (IOException e) {
        // A long backlog outlasts the request.
        if (attempt == 20) {
          throw e;
        }
      }
    }
  }

  private void measureArchiver(ChangeLogBenchmark stream) throws Exception {
    // The first call also enables recovery.
    stream.restorableLagSeconds();
    Wrk.Result writes =
        new Wrk(stream.client().endpoint(), "batch", PARTITIONS)
            .run(RUN.multipliedBy(3), 32, Wrk.newRunId());
    report.line(
        "with recovery: %,.0f items/s, %d requests failed",
        writes.perSecond() * BATCH_ITEMS, writes.failed());
    report.evaluate(
        Goal.atMost("Lag of the archive after full speed, " + stream.backend(), "s", 10),
        stream.restorableLagSeconds());
  }
}
