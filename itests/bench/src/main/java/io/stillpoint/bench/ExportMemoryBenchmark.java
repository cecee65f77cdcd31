package io.stillpoint.bench;

import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.bench.load.BulkLoader;
import io.stillpoint.bench.load.CassandraLoader;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.server.CassandraServer;
import io.stillpoint.bench.server.HeapProbe;
import io.stillpoint.bench.server.MongoServer;
import io.stillpoint.bench.server.PostgresServer;
import io.stillpoint.bench.server.Scratch;
import io.stillpoint.bench.server.ServerProcess;
import io.stillpoint.cassandra.CassandraInstance;
import io.stillpoint.cassandra.cql.Database;
import io.stillpoint.cassandra.cql.Interceptor;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.mongodb.MongoInstance;
import io.stillpoint.postgres.PostgresInstance;
import io.stillpoint.postgres.snapshot.StepListener;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks that a server with a 128 MB heap can export both many items and very large items. */
record ExportMemoryBenchmark(Report report, TableLoader loader, boolean logical) {
  private static final String HEAP = "-Xmx128m";
  private static final int ITEMS = 1_000_000;
  private static final int FIRST_SAMPLE_AT = 100_000;
  private static final int RATE = 25_000;

  /** Two seconds before the end, because the export reports progress only once per second. */
  private static final int LAST_SAMPLE_AT = ITEMS - 2 * RATE;

  private static final int SMALL_ITEMS = 5_000;
  private static final int LARGE_ITEMS = 2_000;

  /** Low enough for the export to report progress while it reads the large items. */
  private static final int LARGE_RATE = 1_000;

  /** Makes a 400 KB item, including keys and attribute names. */
  private static final int LARGE_DATA_BYTES = (400 << 10) - 20;

  /** Creates and fills the benchmark table on a particular backend. */
  interface TableLoader {
    void load(Scratch folder, IntFunction<Map<String, AttributeValue>> items, List<Integer> order)
        throws Exception;
  }

  ExportMemoryBenchmark(Report report, TableLoader loader) {
    this(report, loader, false);
  }

  static void runOnSqlite(Report report) throws Exception {
    new ExportMemoryBenchmark(report, BulkLoader::createOnSqlite).run();
  }

  static void runOnPostgres(Report report) throws Exception {
    try (PostgresServer postgres = new PostgresServer()) {
      new ExportMemoryBenchmark(report, loader(postgres)).run();
    }
  }

  static TableLoader loader(PostgresServer postgres) {
    return (folder, items, order) -> {
      postgres.configureAsHome(folder);
      BulkLoader.createTable(folder);
      try (PostgresInstance instance = postgres.open(StepListener.NONE)) {
        StorageEngine storage = instance.storage();
        BulkLoader.load(storage, BulkLoader.table(storage), items, order);
      }
    };
  }

  static void runOnMongo(Report report) throws Exception {
    try (MongoServer mongo = new MongoServer()) {
      TableLoader loader =
          (folder, items, order) -> {
            mongo.configureAsDefault(folder);
            BulkLoader.createTable(folder);
            try (MongoInstance instance = mongo.open()) {
              BulkLoader.load(
                  instance.storage(), BulkLoader.table(instance.storage()), items, order);
            }
          };
      new ExportMemoryBenchmark(report, loader).run();
    }
  }

  static void runOnCassandra(Report report) throws Exception {
    try (CassandraServer cassandra = new CassandraServer()) {
      TableLoader loader =
          (folder, items, order) -> {
            cassandra.configureAsDefault(folder);
            BulkLoader.createTable(folder);
            try (CassandraInstance instance = cassandra.open(Interceptor.NONE);
                Database database = cassandra.connect()) {
              CassandraLoader.load(
                  database, BulkLoader.table(instance.storage()), items, order.size());
            }
          };
      new ExportMemoryBenchmark(report, loader, /* logical= */ true).run();
    }
  }

  private void run() throws Exception {
    report.heading("export: snapshot:export on a server with %s", HEAP);
    report.line("%,d items of 450 bytes:", ITEMS);
    List<Double> heaps =
        export(BulkLoader::item, BulkLoader.shuffled(ITEMS), RATE, FIRST_SAMPLE_AT, LAST_SAMPLE_AT);
    double growth = heaps.get(1) - heaps.get(0);
    report.evaluateGrowth(
        Goal.atMost("Heap growth after the first 100,000 items", "MB", 8), growth);

    report.line("%,d small items, then %,d items of 400 KB:", SMALL_ITEMS, LARGE_ITEMS);
    export(
        number -> BulkLoader.item(number, number < SMALL_ITEMS ? 433 : LARGE_DATA_BYTES),
        BulkLoader.inOrder(SMALL_ITEMS + LARGE_ITEMS),
        LARGE_RATE,
        SMALL_ITEMS + LARGE_ITEMS / 10 + 1);
  }

  /**
   * Fills a table and exports it at the given rate in items per second.
   *
   * @param sampleAt the item counts at which to measure the heap, in ascending order
   * @return the live heap in megabytes at each of these counts
   */
  private List<Double> export(
      IntFunction<Map<String, AttributeValue>> items,
      List<Integer> order,
      int rate,
      int... sampleAt)
      throws Exception {
    List<Double> heaps = new ArrayList<>();
    try (Scratch folder = Scratch.create("export")) {
      loader.load(folder, items, order);
      try (ServerProcess server = ServerProcess.startOn(folder, HEAP)) {
        server.shell().awaitInstances();
        Consumer<String> sampler =
            line -> {
              if (heaps.size() < sampleAt.length && itemCount(line) >= sampleAt[heaps.size()]) {
                double megabytes = HeapProbe.liveBytes(server.pid()) / (double) (1 << 20);
                heaps.add(megabytes);
                report.line("live heap at %,d items: %.1f MB", itemCount(line), megabytes);
              }
            };
        String file = folder.resolve("bench.jsonl").toString();
        List<String> command =
            new ArrayList<>(
                List.of(
                    "snapshot:export",
                    "bench",
                    file,
                    "--rate",
                    Integer.toString(rate),
                    "--force-snapshot"));
        if (logical) {
          command.add("--logical");
        }
        String summary = server.shell().run(sampler, command.toArray(String[]::new)).get(0);
        report.line("%s", summary);
        if (itemCount(summary) != order.size()) {
          throw new IOException("The export is incomplete: " + summary);
        }
      }
    }
    if (heaps.size() != sampleAt.length) {
      throw new IOException("The export finished before all heap samples were taken");
    }
    return heaps;
  }

  /** Returns the item count in a line of an export's output, or 0 if the line has none. */
  private static long itemCount(String line) {
    Matcher count = Pattern.compile("([0-9][0-9,]*) item").matcher(line);
    return count.find() ? Long.parseLong(count.group(1).replace(",", "")) : 0;
  }
}
