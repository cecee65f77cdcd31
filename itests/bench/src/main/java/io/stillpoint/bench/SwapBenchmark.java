package io.stillpoint.bench;

import io.stillpoint.bench.baseline.JdbcCopy;
import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.load.BulkLoader;
import io.stillpoint.bench.load.Load;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.measure.Samples;
import io.stillpoint.bench.server.HeapProbe;
import io.stillpoint.bench.server.PostgresServer;
import io.stillpoint.bench.server.Scratch;
import io.stillpoint.bench.server.ServerProcess;
import java.io.IOException;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Swaps a table from SQLite to PostgreSQL and back under 500 puts per second. The round trip runs
 * twice: right after startup, and again once the JIT compiler has warmed up.
 */
record SwapBenchmark(Report report, ServerProcess server, Load writer) {
  /** The table size. Lower it with the system property for a quick trial. */
  private static final int ITEMS = Integer.getInteger("stillpoint.bench.items", 1_000_000);

  /** Makes a 200-byte item, including keys and attribute names. */
  private static final int DATA_BYTES = 183;

  private static final int PUT_RATE = 500;
  private static final int SECOND_SAMPLE_PERCENT = 50;
  private static final String HEAP = "-Xmx256m";
  private static final Pattern COPY_PROGRESS =
      Pattern.compile("copying: (\\d+)% of [\\d,]+ items, ([\\d,]+) items/s");
  private static final Pattern PAUSE = Pattern.compile("\"pauseMillis\":(\\d+)");

  static void run(Report report) throws Exception {
    report.heading("swap: %,d items of 200 bytes, %d puts/s, %s", ITEMS, PUT_RATE, HEAP);
    try (Scratch folder = Scratch.create("swap");
        PostgresServer postgres = new PostgresServer()) {
      BulkLoader.createOnSqlite(
          folder, number -> BulkLoader.item(number, DATA_BYTES), BulkLoader.inOrder(ITEMS));
      postgres.addInstance(folder, "pg");
      double toPostgres;
      double toSqlite;
      try (Connection connection = postgres.connect()) {
        toPostgres = JdbcCopy.toPostgres(folder.sqliteFile(), connection);
        toSqlite = JdbcCopy.toSqlite(connection, folder.resolve("bare.db"));
      }
      report.line("JDBC copy: %,.0f/s to PostgreSQL, %,.0f/s to SQLite", toPostgres, toSqlite);
      int partitions = ITEMS / BenchTable.PER_PARTITION;
      try (ServerProcess server = ServerProcess.startOn(folder, HEAP);
          Load writer = Load.pacedPuts(server.client().endpoint(), partitions, PUT_RATE)) {
        SwapBenchmark benchmark = new SwapBenchmark(report, server, writer);
        List<Double> pauses = new ArrayList<>();
        for (String jvm : List.of("cold JVM", "warm JVM")) {
          pauses.add(benchmark.swap("pg", "Copy to PostgreSQL, " + jvm, toPostgres));
          pauses.add(benchmark.swap("local", "Copy to SQLite, " + jvm, toSqlite));
        }
        report.line("sustained %.0f puts/s", writer.rate());
        writer.throwIfFailed();
        report.evaluate(Goal.atMost("Write pause", "ms", 250), new Samples(pauses));
      }
    }
  }

  /** Swaps the table, reports copy rate and heap growth, and returns the write pause in ms. */
  private double swap(String target, String label, double baselineRate) throws Exception {
    List<Long> heaps = new ArrayList<>();
    double[] rate = new double[1];
    Consumer<String> sampler =
        line -> {
          Matcher progress = COPY_PROGRESS.matcher(line);
          if (progress.find()) {
            rate[0] = Double.parseDouble(progress.group(2).replace(",", ""));
            boolean late = Integer.parseInt(progress.group(1)) >= SECOND_SAMPLE_PERCENT;
            if (heaps.isEmpty() || (late && heaps.size() == 1)) {
              heaps.add(HeapProbe.liveBytes(server.pid()));
            }
          }
        };
    writer.takeMaxLatencyMillis(); // Discard latencies from before this swap.
    long start = System.nanoTime();
    server.shell().run("swap:start", "bench", "--to", target);
    Matcher pause = PAUSE.matcher(awaitState("CUT_OVER", sampler));
    if (!pause.find() || rate[0] == 0) {
      throw new IOException("swap:status reported no write pause or copy rate; use more items");
    }
    report.line(
        "%s: %,.0f/s, total %.1f s, write pause %s ms, slowest put %d ms, heap %s MB",
        label,
        rate[0],
        (System.nanoTime() - start) / 1e9,
        pause.group(1),
        writer.takeMaxLatencyMillis(),
        heaps.stream().map(bytes -> bytes >> 20).toList());
    if (heaps.size() > 1) {
      double growth = (heaps.get(1) - heaps.get(0)) / (double) (1 << 20);
      report.evaluateGrowth(Goal.atMost(label + ", heap growth", "MB", 16), growth);
    }
    server.shell().run("swap:finish", "bench");
    awaitState("ENDED", line -> {});
    report.evaluate(Goal.atLeast(label, "JDBC copy", 0.5), rate[0] / baselineRate);
    return Math.max(1, Double.parseDouble(pause.group(1)));
  }

  /** Waits until the swap settles in the given state and returns its status as JSON. */
  private String awaitState(String state, Consumer<String> progress) throws Exception {
    String status =
        String.join("\n", server.shell().run(progress, "swap:status", "bench", "--wait", "--json"));
    if (!status.contains("\"state\":\"" + state + "\"")) {
      throw new IOException("The swap did not reach state " + state + ": " + status);
    }
    return status;
  }
}
