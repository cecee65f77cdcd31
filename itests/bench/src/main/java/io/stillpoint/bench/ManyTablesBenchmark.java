package io.stillpoint.bench;

import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.load.Wrk;
import io.stillpoint.bench.measure.Comparison;
import io.stillpoint.bench.measure.Contender;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.measure.Samples;
import io.stillpoint.bench.server.Client;
import io.stillpoint.bench.server.HeapProbe;
import io.stillpoint.bench.server.PostgresServer;
import io.stillpoint.bench.server.ServerProcess;
import io.stillpoint.bench.workload.Backend;
import io.stillpoint.bench.workload.Deployment;
import io.stillpoint.bench.workload.WorkloadOptions;
import io.stillpoint.support.concurrent.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Measures what many tables cost. {@code BENCH_TABLES} overrides the number of idle ones. */
record ManyTablesBenchmark(WorkloadOptions options, Report report) {
  private static final int STANDARD_TABLES = 300;
  private static final int IDLE_TABLES =
      Optional.ofNullable(System.getenv("BENCH_TABLES"))
          .map(Integer::parseInt)
          .orElse(STANDARD_TABLES);

  /** Must match wrk/dynamodb.lua. */
  private static final int SPREAD_TABLES = 100;

  private static final int PARTITIONS = 100;
  private static final int THREADS = 12;
  private static final Duration WARM_UP = Duration.ofSeconds(25);
  private static final Duration RUN = Duration.ofSeconds(4);

  /** The tables count as idle once no archive has changed for this long. */
  private static final Duration QUIET = Duration.ofSeconds(20);

  private static final Duration MAX_SETTLING = Duration.ofMinutes(5);

  /** Includes each of the server's periodic tasks but the hourly ones. */
  private static final Duration IDLE_TIME = Duration.ofMinutes(1);

  private interface TableAction {
    void run(String table) throws Exception;
  }

  void runSpread() throws Exception {
    for (Backend backend : options.ownBackends()) {
      report.heading("spread: puts to %d tables and to one on %s", SPREAD_TABLES, backend);
      try (Deployment deployment = new Deployment(backend, options)) {
        Client client = deployment.startEmpty().client();
        BenchTable.createTable(client);
        create(client, SPREAD_TABLES);
        report.evaluate(
            Goal.atLeast("Puts to 100 tables on " + backend, "one table", 0.7),
            puts(client, "spread"),
            puts(client, "put"));
      }
    }
  }

  void runIdle() throws Exception {
    for (Backend backend : options.ownBackends()) {
      report.heading("idle: %d tables with a stream, TTL and recovery on %s", IDLE_TABLES, backend);
      try (Deployment deployment = new Deployment(backend, options)) {
        ServerProcess server = deployment.startEmpty();
        Client client = server.client();
        BenchTable.createTable(client);
        double alone = medianPutRate(client);
        create(client, IDLE_TABLES);
        forEach(0, IDLE_TABLES, table -> BenchTable.enableFeatures(client, table));
        long expiry = Instant.now().plus(Duration.ofDays(1)).getEpochSecond();
        forEach(
            0,
            IDLE_TABLES,
            table ->
                client.call(
                    "PutItem",
                    "{\"TableName\":\"%s\",\"Item\":{%s,\"t\":{\"N\":\"%d\"}}}"
                        .formatted(table, BenchTable.key(0, 0), expiry)));
        awaitIdle(deployment);
        measureIdle(backend, deployment, server);
        report.evaluate(
            Goal.atLeast("Puts beside idle tables on " + backend, "without them", 0.9),
            medianPutRate(client) / alone);
      }
    }
  }

  private void measureIdle(Backend backend, Deployment deployment, ServerProcess server)
      throws Exception {
    report.line("measuring process %d", server.pid());
    Instant start = Instant.now();
    long transactions = transactions(deployment);
    Duration cpu = server.cpuTime();
    TimeUnit.SECONDS.sleep(IDLE_TIME.toSeconds());
    double percent = 100.0 * server.cpuTime().minus(cpu).toMillis() / IDLE_TIME.toMillis();
    report.evaluate(
        Goal.atMost(
            "Idle server on " + backend, "% of a core", IDLE_TABLES <= STANDARD_TABLES ? 3 : 5),
        percent);
    if (deployment.postgres().isPresent()) {
      report.evaluate(
          Goal.atMost("Idle transactions", "a second", 20),
          (double) (transactions(deployment) - transactions) / IDLE_TIME.toSeconds());
    }
    long writes =
        changedArchives(deployment, start) * Duration.ofDays(1).dividedBy(IDLE_TIME) / IDLE_TABLES;
    report.record(
        "Archive writes on %s: %d a day per table (goal at most 10)".formatted(backend, writes),
        writes <= 10);
    String description =
        server.client().call("DescribeContinuousBackups", "{\"TableName\":\"many0\"}");
    double latest =
        Double.parseDouble(
            description.replaceFirst(".*\"LatestRestorableDateTime\":([^,}]*).*", "$1"));
    report.evaluate(
        Goal.atMost("Age of the latest restorable time on " + backend, "s", 15),
        System.currentTimeMillis() / 1e3 - latest);
    report.line("live heap: %d MB", HeapProbe.liveBytes(server.pid()) >> 20);
  }

  private void awaitIdle(Deployment deployment) throws Exception {
    Instant lastWrite = Instant.now();
    Instant since;
    do {
      since = Instant.now();
      TimeUnit.SECONDS.sleep(QUIET.toSeconds());
    } while (changedArchives(deployment, since) > 0
        && since.isBefore(lastWrite.plus(MAX_SETTLING)));
    report.line("waited %d s after the last write", Duration.between(lastWrite, since).toSeconds());
  }

  /** Each pass of an archiver replaces a file in its folder, ACCOUNT/TABLE/ID. */
  private static long changedArchives(Deployment deployment, Instant since) throws IOException {
    try (Stream<Path> changed =
        Files.find(
            deployment.dataFolder().resolve("store/continuous"),
            3,
            (path, folder) -> folder.lastModifiedTime().toInstant().isAfter(since))) {
      return changed.count();
    }
  }

  private static long transactions(Deployment deployment) throws SQLException {
    Optional<PostgresServer> postgres = deployment.postgres();
    return postgres.isEmpty()
        ? 0
        : postgres
            .get()
            .queryLong(
                "SELECT xact_commit + xact_rollback FROM pg_stat_database WHERE datname = current_database()");
  }

  private static Contender puts(Client client, String operation) {
    return new Wrk(client.endpoint(), operation, PARTITIONS).contender(operation, 0, WARM_UP, RUN);
  }

  private double medianPutRate(Client client) throws Exception {
    Contender puts = puts(client, "put");
    puts.warmUp().call();
    List<Double> rates = new ArrayList<>();
    for (int round = 0; round < Comparison.ROUNDS; round++) {
      rates.add(puts.measure().call().value());
    }
    double median = new Samples(rates).median();
    report.line("puts: %,.0f/s", median);
    return median;
  }

  /** Creates tables, and prints the rate for each quarter of them. Any error fails the run. */
  private void create(Client client, int tables) throws Exception {
    for (int quarter = 0; quarter < 4; quarter++) {
      int from = tables * quarter / 4;
      int to = tables * (quarter + 1) / 4;
      long start = System.nanoTime();
      forEach(
          from,
          to,
          table -> client.call("CreateTable", BenchTable.DEFINITION.replace("bench", table)));
      report.line(
          "CreateTable %d to %d: %s",
          from + 1, to, Contender.Measurement.rate(to - from, start).text());
    }
    forEach(0, tables, table -> BenchTable.awaitActive(client, table));
  }

  private static void forEach(int from, int to, TableAction action) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(THREADS, Threads.factory("setup"));
    try {
      List<Future<?>> started = new ArrayList<>();
      for (int number = from; number < to; number++) {
        String table = "many" + number;
        started.add(
            threads.submit(() -> {
              action.run(table);
              return table;
            }));
      }
      for (Future<?> each : started) {
        each.get();
      }
    } finally {
      threads.shutdownNow();
    }
  }
}
