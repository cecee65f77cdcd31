package io.stillpoint.bench;

import io.stillpoint.bench.baseline.CassandraLoops;
import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.load.Wrk;
import io.stillpoint.bench.measure.Comparison;
import io.stillpoint.bench.measure.Contender;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.server.CassandraServer;
import io.stillpoint.bench.server.Scratch;
import io.stillpoint.bench.server.ServerProcess;
import java.net.URI;
import java.time.Duration;

/** Compares GetItem and PutItem on Cassandra with driver loops on the same node. */
final class CassandraRequestBenchmark {
  /** Long, because the JIT compilers of two JVMs compete with the load. */
  private static final Duration WARM_UP =
      Duration.ofSeconds(Integer.getInteger("stillpoint.warmUp", 45));

  private static final Duration RUN = Duration.ofSeconds(Integer.getInteger("stillpoint.run", 3));
  private static final int READ_PARTITIONS = 20;

  /** Enough that writers rarely contend, which would slow the baseline most. */
  private static final int WRITE_PARTITIONS = 10_000;

  private CassandraRequestBenchmark() {}

  static void run(Report report) throws Exception {
    report.heading("cassandra-requests: 32 clients, one node, commitlog_sync: batch, Paxos v2");
    try (CassandraServer cassandra = new CassandraServer();
        Scratch folder = Scratch.create("requests")) {
      cassandra.configureAsDefault(folder);
      CassandraLoops loops = new CassandraLoops(cassandra.session());
      try (ServerProcess server = ServerProcess.startOn(folder, "")) {
        server.shell().awaitInstances();
        BenchTable.createTable(server.client());
        BenchTable.createIndexedTable(server.client());
        BenchTable.load(server.client(), READ_PARTITIONS);
        URI endpoint = server.client().endpoint();
        report.evaluate(
            Goal.atLeast("GetItem", "plain read", 0.6),
            new Wrk(endpoint, "eventual", READ_PARTITIONS)
                .contender("GetItem", BenchTable.requireItem(server.client(), 0, 0), WARM_UP, RUN),
            Contender.timed("loop", WARM_UP, RUN, loops.plainRead(READ_PARTITIONS)));
        Comparison puts =
            report.compare(
                new Wrk(endpoint, "put", WRITE_PARTITIONS).contender("PutItem", 0, WARM_UP, RUN),
                Contender.timed("loop", WARM_UP, RUN, loops.singleLwt(WRITE_PARTITIONS)),
                new Wrk(endpoint, "indexed", WRITE_PARTITIONS)
                    .contender("indexed", 0, WARM_UP, RUN));
        report.evaluate(Goal.atLeast("PutItem", "single-LWT loop", 0.3), puts.ratios(0, 1));
        report.evaluate(
            Goal.atLeast("PutItem with two global indexes", "single-LWT loop", 0.2),
            puts.ratios(2, 1));
      }
    }
  }
}
