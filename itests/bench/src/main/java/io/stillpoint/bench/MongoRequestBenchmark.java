package io.stillpoint.bench;

import io.stillpoint.bench.baseline.MongoLoops;
import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.load.Wrk;
import io.stillpoint.bench.measure.Comparison;
import io.stillpoint.bench.measure.Contender;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.server.MongoServer;
import io.stillpoint.bench.server.Scratch;
import io.stillpoint.bench.server.ServerProcess;
import java.net.URI;
import java.time.Duration;

/**
 * Compares PutItem and conditional UpdateItem on MongoDB with a {@code replaceOne} loop on the same
 * database.
 */
final class MongoRequestBenchmark {
  private static final Duration WARM_UP = Duration.ofSeconds(20);
  private static final Duration RUN = Duration.ofSeconds(4);
  private static final int PARTITIONS = 200;

  private MongoRequestBenchmark() {}

  static void run(Report report) throws Exception {
    report.heading("mongodb-requests: 32 clients, one member, w:majority with journal");
    try (MongoServer mongo = new MongoServer();
        Scratch folder = Scratch.create("requests")) {
      mongo.configureAsDefault(folder);
      try (ServerProcess server = ServerProcess.startOn(folder, "")) {
        server.shell().awaitInstances();
        BenchTable.createTable(server.client());
        BenchTable.load(server.client(), PARTITIONS);
        URI endpoint = server.client().endpoint();
        Comparison rounds =
            report.compare(
                new Wrk(endpoint, "put", PARTITIONS).contender("PutItem", 0, WARM_UP, RUN),
                Contender.timed(
                    "loop",
                    WARM_UP,
                    RUN,
                    MongoLoops.replaceOne(mongo.database(), PARTITIONS * BenchTable.PER_PARTITION)),
                new Wrk(endpoint, "update", PARTITIONS).contender("UpdateItem", 0, WARM_UP, RUN));
        report.evaluate(Goal.atLeast("PutItem", "replaceOne loop", 1.0), rounds.ratios(0, 1));
        report.evaluate(
            Goal.atLeast("Conditional UpdateItem", "replaceOne loop", 0.6), rounds.ratios(2, 1));
      }
    }
  }
}
