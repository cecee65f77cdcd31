package io.stillpoint.bench;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.load.BulkLoader;
import io.stillpoint.bench.measure.Contender;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.server.HeapProbe;
import io.stillpoint.bench.server.PostgresServer;
import io.stillpoint.bench.server.Scratch;
import io.stillpoint.bench.server.ServerProcess;
import io.stillpoint.format.item.AttributeValue;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Enables TTL on a table of expired items, and checks that a 128 MB heap suffices to delete them.
 */
final class ExpiryBenchmark {
  private static final String JAVA_OPTIONS = "-Xmx128m -XX:+ExitOnOutOfMemoryError";
  private static final int ITEMS = Integer.getInteger("stillpoint.items", 1_000_000);
  private static final Duration TIMEOUT = Duration.ofMinutes(30);
  private static final int POLLS_PER_SAMPLE = 10;

  private ExpiryBenchmark() {}

  static void runOnSqlite(Report report) throws Exception {
    run(report, "SQLite", BulkLoader::createOnSqlite);
  }

  static void runOnPostgres(Report report) throws Exception {
    try (PostgresServer postgres = new PostgresServer()) {
      run(report, "PostgreSQL", ExportMemoryBenchmark.loader(postgres));
    }
  }

  private static void run(Report report, String backend, ExportMemoryBenchmark.TableLoader loader)
      throws Exception {
    report.heading("ttl: %,d expired items on %s with %s", ITEMS, backend, JAVA_OPTIONS);
    long oldest = Instant.now().getEpochSecond() - ITEMS;
    try (Scratch folder = Scratch.create("ttl")) {
      loader.load(folder, number -> item(number, oldest + number), BulkLoader.inOrder(ITEMS));
      try (ServerProcess server = ServerProcess.startOn(folder, JAVA_OPTIONS)) {
        BenchTable.requireItem(server.client(), 0, 0);
        long start = System.nanoTime();
        var _ =
            server
                .client()
                .call(
                    "UpdateTimeToLive",
                    "{\"TableName\":\"bench\",\"TimeToLiveSpecification\":{\"AttributeName\":\"t\",\"Enabled\":true}}");
        long heap = awaitEmpty(server);
        report.line("backfilled and deleted %s", Contender.Measurement.rate(ITEMS, start).text());
        report.evaluate(
            Goal.atMost("Live heap during expiry on " + backend, "MB", 128),
            heap / (double) (1 << 20));
      }
    }
  }

  private static Map<String, AttributeValue> item(int number, long expiry) {
    Map<String, AttributeValue> item = new HashMap<>(BulkLoader.item(number));
    item.put("t", AttributeValue.n(expiry));
    return item;
  }

  /** Waits until the table is empty, and returns the largest sample of the live heap in bytes. */
  private static long awaitEmpty(ServerProcess server) throws Exception {
    Deadline deadline = Deadline.after(TIMEOUT);
    long heap = 0;
    for (int polls = 0; !deadline.hasPassed(); polls++) {
      if (polls % POLLS_PER_SAMPLE == 0) {
        heap = Math.max(heap, HeapProbe.liveBytes(server.pid()));
      }
      if (!server
          .client()
          .call("Scan", "{\"TableName\":\"bench\",\"Limit\":1}")
          .contains("LastEvaluatedKey")) {
        return heap;
      }
      TimeUnit.SECONDS.sleep(1);
    }
    throw new IOException("Items remain after " + TIMEOUT);
  }
}
