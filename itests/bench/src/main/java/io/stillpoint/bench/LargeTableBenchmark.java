package io.stillpoint.bench;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.bench.load.Appender;
import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.load.BulkLoader;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.server.PostgresServer;
import io.stillpoint.bench.server.Scratch;
import io.stillpoint.bench.server.ServerProcess;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Runs the jobs on a large table on PostgreSQL in a 256 MB heap. {@code BENCH_ITEMS} sets its size.
 */
final class LargeTableBenchmark implements AutoCloseable {
  private static final int ITEMS =
      Optional.ofNullable(System.getenv("BENCH_ITEMS")).map(Integer::parseInt).orElse(2_000_000);
  private static final String JAVA_OPTIONS = "-Xmx256m";
  private static final Duration TIMEOUT = Duration.ofHours(3);

  /** An idle session reports its statistics within ten seconds. */
  private static final Duration STATISTICS_DELAY = Duration.ofSeconds(11);

  private static final String ADD_INDEX =
      """
      {"TableName":"bench","AttributeDefinitions":[{"AttributeName":"a","AttributeType":"S"}],
       "GlobalSecondaryIndexUpdates":[{"Create":{"IndexName":"byA",
         "KeySchema":[{"AttributeName":"a","KeyType":"HASH"}],"Projection":{"ProjectionType":"ALL"}}}]}\
      """;

  private final Report report;
  private final PostgresServer postgres = new PostgresServer();
  private final Scratch folder = Scratch.create("large");
  private volatile ServerProcess server;

  private LargeTableBenchmark(Report report, String name) throws Exception {
    this.report = report;
    report.heading("%s: %,d items of about 125 bytes with %s", name, ITEMS, JAVA_OPTIONS);
    postgres.addInstance(folder, "other");
    postgres.configureAsHome(folder);
    server = ServerProcess.startOn(folder, JAVA_OPTIONS);
  }

  static void runUndisturbed(Report report) throws Exception {
    try (LargeTableBenchmark benchmark = new LargeTableBenchmark(report, "postgres-large")) {
      double imported = benchmark.importItems();
      benchmark.measureDescribeTable();
      double indexed =
          benchmark.time(
              "add an index",
              () -> {
                benchmark.server.client().call("UpdateTable", ADD_INDEX);
                benchmark.awaitIndex();
              });
      report.evaluate(Goal.atMost("Adding an index", "x importing", 2), indexed / imported);
    }
  }

  static void runWithKills(Report report) throws Exception {
    try (LargeTableBenchmark benchmark = new LargeTableBenchmark(report, "postgres-large-kills")) {
      benchmark.importItems();
      try (Appender load = new Appender(() -> benchmark.server.client())) {
        benchmark.runJobsWithKills(load);
      }
    }
  }

  private void runJobsWithKills(Appender load) throws Exception {
    time(
        "add an index",
        () -> {
          server.client().call("UpdateTable", ADD_INDEX);
          killMidway("backfill");
          awaitIndex();
        });
    int beforeBackup = load.acknowledged();
    time(
        "back up",
        () -> runJob("backup", "backup:create", "bench", "--name", "large", "--no-wait"));
    time("restore", () -> runJob("restore", "backup:restore", "large", "restored", "--no-wait"));
    load.requirePrefix("restored", beforeBackup);
    requireImportedItems("\"TableName\":\"restored\"");
    // The swap derives the index anew, and fails if that differs from the backfilled one.
    time("swap", () -> runJob("swap", "swap:start", "bench", "--to", "other"));
    load.requirePrefix("bench", load.acknowledged());
    requireImportedItems("\"TableName\":\"bench\",\"IndexName\":\"byA\"");
    report.line("%,d items were appended meanwhile, and none is missing", load.acknowledged());
  }

  private void runJob(String kind, String... command) throws Exception {
    server.shell().run(command);
    String id = killMidway(kind);
    server.shell().run("job:wait", id);
  }

  /**
   * Kills the server once a job has copied half of the items, restarts it, and returns the job's
   * ID.
   */
  private String killMidway(String kind) throws Exception {
    Deadline deadline = Deadline.after(TIMEOUT);
    while (!deadline.hasPassed()) {
      String jobs = String.join("", server.shell().run("job:list", "--json"));
      for (String job : jobs.split("\\{\"id\":\"", -1)) {
        boolean copying = job.contains("\"kind\":\"" + kind + "\"") && !job.contains("VERIFYING");
        if (copying && (job.contains("COMPLETED") || job.contains("FAILED"))) {
          throw new IOException("The job ended before the kill: " + job);
        } else if (copying && number(job, "done") >= ITEMS / 2) {
          ProcessHandle.of(server.pid()).orElseThrow().destroyForcibly();
          server.close();
          server = ServerProcess.startOn(folder, JAVA_OPTIONS);
          return job.substring(0, job.indexOf('"'));
        }
      }
      TimeUnit.SECONDS.sleep(1);
    }
    throw new IOException("The " + kind + " did not get halfway");
  }

  private void requireImportedItems(String source) throws Exception {
    Pattern lastKey = Pattern.compile("\"LastEvaluatedKey\":(\\{.*?}})");
    long items = 0;
    Optional<String> start = Optional.of("");
    while (start.isPresent()) {
      String page =
          server
              .client()
              .call(
                  "Scan",
                  "{%s,\"Select\":\"COUNT\",\"FilterExpression\":\"attribute_exists(#d)\",\"ExpressionAttributeNames\":{\"#d\":\"data\"}%s}"
                      .formatted(source, start.get()));
      items += number(page, "Count");
      start =
          lastKey
              .matcher(page)
              .results()
              .findAny()
              .map(key -> ",\"ExclusiveStartKey\":" + key.group(1));
    }
    if (items != ITEMS) {
      throw new IOException(source + " has " + items + " of the imported items");
    }
  }

  private static long number(String json, String member) {
    return Long.parseLong(json.replaceFirst(".*?\"" + member + "\":(\\d+).*", "$1"));
  }

  private double importItems() throws Exception {
    Path file = folder.resolve("items.jsonl");
    try (Writer out = Files.newBufferedWriter(file)) {
      for (int number = 0; number < ITEMS; number++) {
        Map<String, AttributeValue> item = new HashMap<>(BulkLoader.item(number, 100));
        item.put("a", AttributeValue.s("g" + number % 1_000));
        out.write("{\"Item\":" + CanonicalJson.encode(item).utf8() + "}\n");
      }
    }
    Path definition = Files.writeString(folder.resolve("bench.json"), BenchTable.DEFINITION);
    return time(
        "import",
        () ->
            server
                .shell()
                .run(
                    "table:import",
                    "bench",
                    file.toString(),
                    "--definition",
                    definition.toString()));
  }

  private void measureDescribeTable() throws Exception {
    String blocks =
        "SELECT sum(heap_blks_read + heap_blks_hit) FROM pg_statio_user_tables WHERE relname LIKE '%_items'";
    postgres.settle();
    TimeUnit.SECONDS.sleep(STATISTICS_DELAY.toSeconds());
    long before = postgres.queryLong(blocks);
    long start = System.nanoTime();
    long items = number(describe(), "ItemCount");
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
    TimeUnit.SECONDS.sleep(STATISTICS_DELAY.toSeconds());
    report.line(
        "DescribeTable: %,d items, from %,d page accesses in %d ms",
        items, postgres.queryLong(blocks) - before, millis);
    report.evaluate(
        Goal.atMost("Error of ItemCount", "%", 10), 100.0 * Math.abs(items - ITEMS) / ITEMS);
  }

  private String describe() throws IOException, InterruptedException {
    return server.client().call("DescribeTable", "{\"TableName\":\"bench\"}");
  }

  private void awaitIndex() throws Exception {
    Deadline deadline = Deadline.after(TIMEOUT);
    while (!describe().contains("\"IndexStatus\":\"ACTIVE\"")) {
      if (deadline.hasPassed()) {
        throw new IOException("The index did not become ACTIVE");
      }
      TimeUnit.SECONDS.sleep(1);
    }
  }

  private interface Work {
    void run() throws Exception;
  }

  /** Prints and returns the seconds that some work takes. */
  private double time(String name, Work work) throws Exception {
    long start = System.nanoTime();
    work.run();
    double seconds = (System.nanoTime() - start) / 1e9;
    report.line("%s: %.0f s, %.1f s per million items", name, seconds, seconds * 1e6 / ITEMS);
    return seconds;
  }

  @Override
  public void close() throws IOException {
    try (folder;
        postgres) {
      server.close();
    }
  }
}
