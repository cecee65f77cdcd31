package io.stillpoint.bench;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.load.BulkLoader;
import io.stillpoint.bench.load.Load;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.server.Client;
import io.stillpoint.bench.server.Scratch;
import io.stillpoint.bench.server.ServerProcess;
import io.stillpoint.support.concurrent.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Measures the copy, the lag and the final pause of a migration between two servers on SQLite. The
 * target has a 128 MB heap. {@code BENCH_ITEMS} overrides the table size.
 */
final class MigrationBenchmark {
  private static final int ITEMS =
      Integer.parseInt(System.getenv().getOrDefault("BENCH_ITEMS", "1000000"));
  private static final int SEGMENTS = 4;
  private static final int MARKERS = 40;
  private static final Pattern LAST_KEY = Pattern.compile("\"LastEvaluatedKey\":(\\{.*?}})");

  private MigrationBenchmark() {}

  static void run(Report report) throws Exception {
    report.heading("migration: %,d items of 450 bytes, -Xmx128m", ITEMS);
    try (Scratch from = Scratch.create("migration-source");
        Scratch to = Scratch.create("migration-target")) {
      BulkLoader.createOnSqlite(from, BulkLoader::item, BulkLoader.inOrder(ITEMS));
      try (ServerProcess source = ServerProcess.startOn(from, "");
          ServerProcess target =
              ServerProcess.startOn(to, "-Xmx128m -XX:+ExitOnOutOfMemoryError")) {
        source
            .client()
            .call(
                "UpdateTable",
                "{\"TableName\":\"bench\",\"StreamSpecification\":{\"StreamEnabled\":true,\"StreamViewType\":\"KEYS_ONLY\"}}");
        String file = from.resolve("items.jsonl").toString();
        source.shell().run("snapshot:export", "bench", file);
        double scan = 0;
        // The first scan warms up the source.
        for (int i = 0; i < 2; i++) {
          scan = ITEMS / seconds(() -> scan(source.client()));
        }
        double imported =
            ITEMS
                / seconds(() ->
                    target.shell().run("table:import", "imported", file, "--key", "pk:S,sk:S"));
        target
            .shell()
            .run(
                "migration:start",
                "bench",
                "--from",
                source.client().endpoint().toString(),
                "--access-key",
                "local",
                "--secret-key",
                "env:PATH");
        Duration cpu = target.cpuTime();
        double copied =
            ITEMS / seconds(() -> target.shell().run("migration:status", "bench", "--wait"));
        report.line(
            "Items per second: Scan %,.0f, import %,.0f, copy %,.0f (%.1f s of CPU)",
            scan, imported, copied, target.cpuTime().minus(cpu).toMillis() / 1e3);
        report.evaluate(
            Goal.atLeast("Items copied", "the lower of 0.5 x Scan and 0.7 x import", 1),
            copied / Math.min(0.5 * scan, 0.7 * imported));

        report.evaluate(
            Goal.atMost("Highest lag at 1,000 writes a second", "s", 2),
            highestLag(report, source.client(), target.client()));
        report.line(
            "Comparison: %.1f s", seconds(() -> target.shell().run("migration:compare", "bench")));
        report.evaluate(
            Goal.atMost("migration:finish --trust-stream", "s", 5),
            seconds(() -> target.shell().run("migration:finish", "bench", "--trust-stream")));
      }
    }
  }

  private static double seconds(Callable<?> work) throws Exception {
    long start = System.nanoTime();
    work.call();
    return (System.nanoTime() - start) / 1e9;
  }

  /** Scans all segments at once, and returns the number of pages. */
  private static int scan(Client source) throws Exception {
    List<FutureTask<Integer>> segments = new ArrayList<>();
    for (int i = 0; i < SEGMENTS; i++) {
      String request =
          "{\"TableName\":\"bench\",\"ConsistentRead\":true,\"TotalSegments\":"
              + SEGMENTS
              + ",\"Segment\":"
              + i;
      segments.add(
          new FutureTask<>(() -> {
            String after = "";
            for (int pages = 1; ; pages++) {
              String page = source.call("Scan", request + after + "}");
              Matcher last = LAST_KEY.matcher(page);
              if (!last.find(Math.max(0, page.lastIndexOf("\"LastEvaluatedKey\"")))) {
                return pages;
              }
              after = ",\"ExclusiveStartKey\":" + last.group(1);
            }
          }));
      Threads.start("scan-" + i, segments.get(i));
    }
    int pages = 0;
    for (FutureTask<Integer> segment : segments) {
      pages += segment.get();
    }
    return pages;
  }

  /** Writes markers under load, and returns the longest time until one was in the copy. */
  private static double highestLag(Report report, Client source, Client target) throws Exception {
    int partitions = ITEMS / BenchTable.PER_PARTITION;
    double highest = 0;
    try (Load load = Load.pacedPuts(source.endpoint(), partitions, 1_000)) {
      for (int marker = 0; marker < MARKERS; marker++) {
        BenchTable.put(source, partitions, marker);
        String get =
            "{\"TableName\":\"bench\",\"Key\":{" + BenchTable.key(partitions, marker) + "}}";
        highest =
            Math.max(
                highest,
                seconds(() -> {
                  Deadline end = Deadline.after(Duration.ofMinutes(1));
                  while (!target.call("GetItem", get).contains("Item") && !end.hasPassed()) {
                    TimeUnit.MILLISECONDS.sleep(20);
                  }
                  return get;
                }));
      }
      load.throwIfFailed();
      report.evaluate(
          Goal.atLeast("Writes to the source", "1,000 a second", 0.95), load.rate() / 1e3);
    }
    return highest;
  }
}
