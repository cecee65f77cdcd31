package io.stillpoint.bench;

import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.load.BulkLoader;
import io.stillpoint.bench.load.Wrk;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.server.Scratch;
import io.stillpoint.bench.server.ServerProcess;
import io.stillpoint.fixtures.mongodb.MongoProcess;
import io.stillpoint.fixtures.mongodb.ReplicaSet;
import io.stillpoint.fixtures.mongodb.ShardedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/**
 * Measures how writes divide among 1, 2 and 4 MongoDB shards. One machine cannot show a speed-up,
 * so the measure is the CPU time of the busiest shard per request.
 */
final class MongoShardsBenchmark {
  /** The same for every cluster, and enough to keep four shards busy. */
  private static final int CLIENTS = 256;

  /** For transactions, which would expire in the queue of a small machine. */
  private static final int FEWER_CLIENTS = 64;

  private static final int PARTITIONS = 10_000;

  /** A transaction updates an existing item, so it uses only the partitions that are loaded. */
  private static final int LOADED_PARTITIONS = 100;

  private static final int LOADERS = 4;
  private static final Duration WARM_UP = Duration.ofSeconds(10);
  private static final Duration RUN = Duration.ofSeconds(10);

  /** The busiest shard's highest share of a single shard's time, by operation and shard count. */
  private static final Map<String, Map<Integer, Double>> GOALS =
      Map.of("put", Map.of(2, 0.65, 4, 0.4), "indexed", Map.of(4, 0.5));

  private final Report report;
  private final Map<String, Double> withOneShard = new HashMap<>();

  MongoShardsBenchmark(Report report) {
    this.report = report;
  }

  void run() throws Exception {
    report.heading(
        "mongodb-shards: CPU microseconds per request; %d clients for puts, %d for transactions",
        CLIENTS, FEWER_CLIENTS);
    for (int shards : List.of(1, 2, 4)) {
      try (ShardedCluster cluster = new ShardedCluster(Collections.nCopies(shards, 1));
          Scratch folder = Scratch.create("shards")) {
        for (ReplicaSet shard : cluster.shards()) {
          // MongoDB's default, which the test cluster lowers.
          shard.primary().admin("{setParameter: 1, journalCommitInterval: 100}");
        }
        folder.configureDefault(
            "mongodb",
            List.of(
                "instance=main",
                "uri=" + cluster.uri(),
                "database=bench",
                "concurrency=" + CLIENTS));
        try (ServerProcess server = ServerProcess.startOn(folder, "")) {
          prepare(server);
          for (String operation : List.of("put", "indexed", "transaction")) {
            measure(cluster, server, operation);
          }
        }
      }
    }
  }

  private static void prepare(ServerProcess server) throws Exception {
    server.shell().awaitInstances();
    BenchTable.createTable(server.client());
    BenchTable.createIndexedTable(server.client());
    ExecutorService loaders = Executors.newFixedThreadPool(LOADERS);
    try {
      List<Future<?>> loads = new ArrayList<>();
      for (int partition = 0; partition < LOADED_PARTITIONS; partition++) {
        int first = partition * BenchTable.PER_PARTITION;
        loads.add(
            loaders.submit(() -> {
              BenchTable.load(
                  server.client(), "bench", number -> BulkLoader.item(first + number), 1);
              return null;
            }));
      }
      for (Future<?> load : loads) {
        load.get();
      }
    } finally {
      loaders.shutdownNow();
    }
    send(server, "put", WARM_UP);
    send(server, "indexed", WARM_UP);
  }

  private static Wrk.Result send(ServerProcess server, String operation, Duration time)
      throws Exception {
    int partitions = operation.equals("transaction") ? LOADED_PARTITIONS : PARTITIONS;
    return new Wrk(server.client().endpoint(), operation, partitions)
        .run(time, operation.equals("transaction") ? FEWER_CLIENTS : CLIENTS, Wrk.newRunId());
  }

  private void measure(ShardedCluster cluster, ServerProcess server, String operation)
      throws Exception {
    List<MongoProcess> shards = cluster.shards().stream().map(ReplicaSet::primary).toList();
    long[] shardsBefore = micros(shards);
    long[] routersBefore = micros(cluster.routers());
    Duration serverBefore = server.cpuTime();
    Wrk.Result result = send(server, operation, RUN);
    if (result.succeeded() == 0) {
      report.record(operation + " succeeds on " + shards.size() + " shards", false);
      return;
    }
    double requests = (double) result.succeeded();
    LongSummaryStatistics onShards = since(shardsBefore, shards);
    double busiest = onShards.getMax() / requests;
    double ratio = busiest / withOneShard.computeIfAbsent(operation, _ -> busiest);
    report.line(
        "%d shards, %-11s busiest shard %5.0f (%.2f), all shards %5.0f, routers %5.0f, server %5.0f; %.0f/s, %d failed",
        shards.size(),
        operation,
        busiest,
        ratio,
        onShards.getSum() / requests,
        since(routersBefore, cluster.routers()).getSum() / requests,
        server.cpuTime().minus(serverBefore).toNanos() / 1e3 / requests,
        result.perSecond(),
        result.failed());
    Double goal = GOALS.getOrDefault(operation, Map.of()).get(shards.size());
    if (goal != null) {
      report.evaluate(
          Goal.atMost(
              "Busiest of " + shards.size() + " shards, " + operation, "of one shard", goal),
          ratio);
    }
  }

  private static long[] micros(List<MongoProcess> processes) {
    return processes.stream().mapToLong(process -> process.cpuTime().toNanos() / 1_000).toArray();
  }

  private static LongSummaryStatistics since(long[] before, List<MongoProcess> processes) {
    long[] now = micros(processes);
    return IntStream.range(0, now.length).mapToLong(i -> now[i] - before[i]).summaryStatistics();
  }
}
