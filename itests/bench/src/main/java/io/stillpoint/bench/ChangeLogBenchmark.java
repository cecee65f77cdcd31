package io.stillpoint.bench;

import static io.stillpoint.bench.load.Json.json;

import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.load.Json;
import io.stillpoint.bench.load.Load;
import io.stillpoint.bench.load.TableStream;
import io.stillpoint.bench.load.Wrk;
import io.stillpoint.bench.measure.Contender;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.server.CassandraServer;
import io.stillpoint.bench.server.Client;
import io.stillpoint.bench.server.PostgresServer;
import io.stillpoint.bench.server.Scratch;
import io.stillpoint.bench.server.ServerProcess;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Measures what a stream costs writers, and how far streams and point-in-time recovery trail them.
 */
record ChangeLogBenchmark(Report report, Client client, String backend) {
  private static final String STREAMS = "DynamoDBStreams_20120810.";
  private static final int PARTITIONS = 100;
  private static final int CONNECTIONS = 32;
  private static final Duration RUN =
      Duration.ofSeconds(Integer.getInteger("stillpoint.bench.seconds", 2));
  private static final Duration LONG_RUN = RUN.multipliedBy(4);
  private static final long POLL_MILLIS = 50;
  private static final int STEADY_RATE = Integer.getInteger("stillpoint.bench.rate", 100);
  private static final int STEADY_CONNECTIONS = 8;
  private static final int PERIODS = 10;
  private static final Duration PERIOD =
      Duration.ofSeconds(Integer.getInteger("stillpoint.bench.periodSeconds", 60));
  private static final int PAUSES_PER_PERIOD = 6;
  private static final int POLLS_PER_PAUSE = 9;
  private static final int WARM_UP_PUTS = 500;
  static final Pattern SENT = Pattern.compile("\"NewImage\":\\{\"at\":\\{\"N\":\"(-?\\d+)");

  static void runOnSqlite(Report report) throws Exception {
    try (Scratch folder = Scratch.create("stream")) {
      run(report, folder, "SQLite");
    }
  }

  static void runOnPostgres(Report report) throws Exception {
    try (Scratch folder = Scratch.create("stream");
        PostgresServer postgres = new PostgresServer()) {
      postgres.configureAsHome(folder);
      run(report, folder, "PostgreSQL");
    }
  }

  /** Checks that the lag and the cost of a poll do not grow with the number of earlier writes. */
  static void runOnCassandra(Report report) throws Exception {
    report.heading(
        "cassandra-stream: %d puts/s for %d periods of %d s, one node",
        STEADY_RATE, PERIODS, PERIOD.toSeconds());
    try (CassandraServer cassandra = new CassandraServer();
        Scratch folder = Scratch.create("stream")) {
      cassandra.configureAsDefault(folder);
      try (ServerProcess server = ServerProcess.startOn(folder, "")) {
        server.shell().awaitInstances();
        BenchTable.createTable(server.client());
        new ChangeLogBenchmark(report, server.client(), "Cassandra").measureGrowth();
      }
    }
  }

  private static void run(Report report, Scratch folder, String backend) throws Exception {
    report.heading("stream on %s: 450-byte items, new and old images", backend);
    try (ServerProcess server = ServerProcess.startOn(folder, "")) {
      BenchTable.createTable(server.client());
      BenchTable.load(server.client(), PARTITIONS);
      new ChangeLogBenchmark(report, server.client(), backend).measure();
    }
  }

  private void measure() throws Exception {
    report.evaluate(
        Goal.atLeast("UpdateItem with a stream on " + backend, "without", 0.5),
        Contender.timed("stream", LONG_RUN.multipliedBy(2), RUN, time -> updates(true, time)),
        Contender.timed("no stream", LONG_RUN, RUN, time -> updates(false, time)));
    int rate = (int) (updates(true, RUN).value() / 2);
    try (Load puts =
        Load.pacedPuts(client.endpoint(), CONNECTIONS, rate, ChangeLogBenchmark::timedPut)) {
      readLatencyMillis(LONG_RUN); // Warm up.
      report.evaluate(
          Goal.atMost("Request to GetRecords p99 on " + backend, "ms", 250),
          readLatencyMillis(LONG_RUN));
      report.line("sustained %,.0f of %,d puts/s", puts.rate(), rate);
      report.evaluate(
          Goal.atMost("Longest lag of the latest restorable time on " + backend, "s", 10),
          restorableLagSeconds());
      puts.throwIfFailed();
    }
  }

  /**
   * Interrupts the writes a few times per period to time empty GetRecords calls, each of which
   * polls the outbox once. The pauses are short, because the server would fence an idle table
   * sooner.
   */
  private void measureGrowth() throws Exception {
    setStream(true);
    // One request at a time, because cold JVMs could not keep up with the rate.
    for (int number = 0; number < WARM_UP_PUTS; number++) {
      var _ = client.call("PutItem", timedPut(number));
    }
    timeEmptyPolls();
    List<Double> lags = new ArrayList<>();
    List<Double> polls = new ArrayList<>();
    for (int period = 1; period <= PERIODS; period++) {
      List<Long> lagNanos = new ArrayList<>();
      List<Long> pollNanos = new ArrayList<>();
      long slowestPut = 0;
      for (int part = 0; part < PAUSES_PER_PERIOD; part++) {
        List<String> iterators = latestIterators();
        try (Load puts =
            Load.pacedPuts(
                client.endpoint(), STEADY_CONNECTIONS, STEADY_RATE, ChangeLogBenchmark::timedPut)) {
          lagNanos.addAll(readLatencies(iterators, PERIOD.dividedBy(PAUSES_PER_PERIOD)));
          slowestPut = Math.max(slowestPut, puts.takeMaxLatencyMillis());
          puts.throwIfFailed();
        }
        pollNanos.addAll(timeEmptyPolls());
      }
      lags.add(percentileMillis(lagNanos, 50));
      polls.add(percentileMillis(pollNanos, 50));
      report.line(
          "period %2d: %,d records, lag %.0f ms (p99 %.0f), poll %.1f ms, slowest put %d ms",
          period,
          lagNanos.size(),
          lags.get(period - 1),
          percentileMillis(lagNanos, 99),
          polls.get(period - 1),
          slowestPut);
    }
    report.evaluate(
        Goal.atMost("Median stream lag in the last period", "x the second", 2),
        lags.get(PERIODS - 1) / lags.get(1));
    report.evaluate(
        Goal.atMost("Median time of a poll in the last period", "x the second", 2),
        polls.get(PERIODS - 1) / polls.get(1));
  }

  /** Returns the durations, in nanoseconds, of a few GetRecords calls that find nothing. */
  private List<Long> timeEmptyPolls() throws Exception {
    String request = json("{'ShardIterator':'%s'}", latestIterators().get(0));
    List<Long> nanos = new ArrayList<>();
    while (nanos.size() < POLLS_PER_PAUSE) {
      long start = System.nanoTime();
      var _ = client.call(STREAMS + "GetRecords", request);
      nanos.add(System.nanoTime() - start);
    }
    return nanos;
  }

  void setStream(boolean enabled) throws Exception {
    if (describe().contains("StreamEnabled") != enabled) {
      var _ =
          client.call(
              "UpdateTable",
              json(
                  "{'TableName':'bench','StreamSpecification':{'StreamEnabled':%s}}",
                  enabled ? json("true,'StreamViewType':'NEW_AND_OLD_IMAGES'") : "false"));
    }
  }

  /** Measures updates, including the time to sequence the backlog that they leave. */
  private Contender.Measurement updates(boolean stream, Duration time) throws Exception {
    setStream(stream);
    long start = System.nanoTime();
    double perSecond = new Wrk(client.endpoint(), "update", PARTITIONS).run(time).perSecond();
    double count = perSecond * (System.nanoTime() - start) / 1e9;
    if (stream) {
      latestIterators();
    }
    return Contender.Measurement.rate((long) count, start);
  }

  private double readLatencyMillis(Duration time) throws Exception {
    return percentileMillis(readLatencies(latestIterators(), time), 99);
  }

  static double percentileMillis(List<Long> nanos, int percent) {
    Collections.sort(nanos);
    return nanos.get(nanos.size() * percent / 100) / 1e6;
  }

  /** Polls each shard on its own thread, as the Kinesis Client Library does. */
  private List<Long> readLatencies(List<String> iterators, Duration time) throws Exception {
    List<Callable<List<Long>>> consumers = new ArrayList<>();
    for (String iterator : iterators) {
      consumers.add(() -> pollShard(iterator, time));
    }
    List<Long> nanos = new ArrayList<>();
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      for (Future<List<Long>> consumer : threads.invokeAll(consumers)) {
        nanos.addAll(consumer.get());
      }
    } finally {
      threads.shutdownNow();
    }
    return nanos;
  }

  /** Returns the latency, in nanoseconds, of each put that was sent after the call. */
  private List<Long> pollShard(String firstIterator, Duration time) throws Exception {
    String iterator = firstIterator;
    List<Long> nanos = new ArrayList<>();
    long start = System.nanoTime();
    while (System.nanoTime() - start < time.toNanos()) {
      long next = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS);
      String page = client.call(STREAMS + "GetRecords", json("{'ShardIterator':'%s'}", iterator));
      long received = System.nanoTime();
      SENT.matcher(page)
          .results()
          .map(match -> Long.valueOf(match.group(1)))
          .filter(sent -> sent - start > 0)
          .forEach(sent -> nanos.add(received - sent));
      iterator = Json.values("NextShardIterator", page).get(0);
      TimeUnit.NANOSECONDS.sleep(next - System.nanoTime());
    }
    return nanos;
  }

  double restorableLagSeconds() throws Exception {
    double latest = System.currentTimeMillis() / 1e3;
    BenchTable.enableRecovery(client, "bench");
    double longest = 0;
    // Observe for longer than the goal, so that a stalled archive misses it.
    Instant end = Instant.now().plusSeconds(11);
    while (Instant.now().isBefore(end)) {
      for (String time :
          Json.values(
              "LatestRestorableDateTime",
              client.call("DescribeContinuousBackups", json("{'TableName':'bench'}")))) {
        latest = Double.parseDouble(time);
      }
      longest = Math.max(longest, System.currentTimeMillis() / 1e3 - latest);
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    return longest;
  }

  List<String> latestIterators() throws Exception {
    return new TableStream(client, "bench").iterators("LATEST");
  }

  private String describe() throws Exception {
    return client.call("DescribeTable", json("{'TableName':'bench'}"));
  }

  static String timedPut(long number) {
    return json(
        "{'TableName':'bench','Item':{'pk':{'S':'p%04d'},'sk':{'S':'s%03d'},'at':{'N':'%d'},'data':{'S':'%s'}}}",
        number % PARTITIONS,
        number / PARTITIONS % BenchTable.PER_PARTITION,
        System.nanoTime(),
        "x".repeat(422));
  }
}
