package io.stillpoint.bench;

import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.load.BulkLoader;
import io.stillpoint.bench.measure.Contender;
import io.stillpoint.bench.measure.Contender.Measurement;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.server.Instances;
import io.stillpoint.bench.server.Scratch;
import io.stillpoint.bench.server.ServerProcess;
import io.stillpoint.sqlite.SqliteInstance;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * Compares the rates at which a verification and a backup read a table on SQLite, in a 128 MB heap.
 * {@code BENCH_ITEMS} overrides the table size.
 */
final class VerifyBenchmark {
  private static final int ITEMS =
      Integer.parseInt(System.getenv().getOrDefault("BENCH_ITEMS", "200000"));

  private VerifyBenchmark() {}

  static void run(Report report) throws Exception {
    report.heading("verify: %,d items of 450 bytes, -Xmx128m", ITEMS);
    try (Scratch folder = Scratch.create("verify")) {
      try (ServerProcess server = ServerProcess.startOn(folder, "")) {
        server.shell().awaitInstances();
        BenchTable.createTable(server.client());
        BenchTable.createIndexedTable(server.client());
      }
      try (SqliteInstance instance = Instances.openSqlite(folder)) {
        for (String table : List.of("bench", "indexed")) {
          BulkLoader.load(
              instance.storage(),
              BulkLoader.table(instance.storage(), table),
              BulkLoader::indexedItem,
              BulkLoader.inOrder(ITEMS));
        }
      }
      try (ServerProcess server =
          ServerProcess.startOn(folder, "-Xmx128m -XX:+ExitOnOutOfMemoryError")) {
        server.shell().awaitInstances();
        report.evaluate(
            Goal.atLeast("Items read, without indexes", "backup", 0.5),
            command(server, ITEMS, "table:verify", "bench"),
            command(server, ITEMS, "backup:create", "bench"));
        report.evaluate(
            Goal.atLeast("Items and index entries read, with two indexes", "backup", 0.5),
            command(server, 3 * ITEMS, "table:verify", "indexed"),
            command(server, ITEMS, "backup:create", "indexed"));
      }
    }
  }

  private static Contender command(ServerProcess server, int entries, String... words) {
    Callable<Measurement> measure =
        () -> {
          long start = System.nanoTime();
          server.shell().run(words);
          return Measurement.rate(entries, start);
        };
    return new Contender(words[0], measure, measure);
  }
}
