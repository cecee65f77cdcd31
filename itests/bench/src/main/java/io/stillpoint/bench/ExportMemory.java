package io.stillpoint.bench;

import io.stillpoint.bench.load.Items;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.measure.Ratios;
import io.stillpoint.bench.server.Folders;
import io.stillpoint.bench.server.ServerKind;
import io.stillpoint.bench.server.ServerProcess;
import io.stillpoint.bench.snapshot.Bulk;
import io.stillpoint.bench.snapshot.Heap;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.sqlite.SqliteInstance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Exports by a server with a heap of 128 MB: many items, and large ones behind small ones. */
final class ExportMemory {
  private static final String HEAP = "-Xmx128m";
  private static final int MANY = 1_000_000;
  private static final int EARLY = 100_000;

  /** Progress is told once a second: the last look lies within two seconds of the end. */
  private static final int RATE = 25_000;

  private static final int SMALL = 5_000;
  private static final int LARGE = 2_000;

  /** Slow enough that progress is told while the large ones are read. */
  private static final int LARGE_RATE = 1_000;

  /** With its keys and names, 400 KB. */
  private static final int LARGE_DATA = (400 << 10) - 20;

  private ExportMemory() {}

  /** Where the exported table lies. */
  interface Store {
    /** Says so in a server's folder, before its first start. */
    default void configure(Path folder) throws IOException {}

    /** Fills the table {@code bench} of a server that is stopped. */
    void fill(Path folder, IntFunction<Map<String, AttributeValue>> items, List<Integer> order)
        throws IOException, InterruptedException;
  }

  private static void fillFile(
      Path folder, IntFunction<Map<String, AttributeValue>> items, List<Integer> order)
      throws IOException, InterruptedException {
    try (SqliteInstance instance = Bulk.open(ServerKind.data(folder).resolve("data/local.db"))) {
      Bulk.load(instance.storage(), Bulk.table(instance.storage(), "bench"), items, order);
    }
  }

  /** From a file of SQLite's. */
  static void run(Report report) throws IOException, InterruptedException {
    run(report, ExportMemory::fillFile);
  }

  static void run(Report report, Store store) throws IOException, InterruptedException {
    report.heading("export: bin/stillpoint snapshot:export of a server with " + HEAP);
    many(report, store);
    large(report, store);
  }

  private static void many(Report report, Store store) throws IOException, InterruptedException {
    NavigableMap<Long, Long> heaps = new TreeMap<>();
    String done =
        export(
            store,
            Bulk::item,
            Bulk.scattered(MANY),
            RATE,
            (server, items) -> {
              boolean late = !heaps.isEmpty() && items >= MANY - 2 * RATE;
              if ((heaps.isEmpty() && items >= EARLY)
                  || (late && heaps.lastKey() < MANY - 2 * RATE)) {
                heaps.put(items, Heap.afterCollection(server.pid()));
              }
            });
    report.line(String.format(Locale.ROOT, "%,d items of 450 bytes: %s", MANY, done));
    requireItems(done, MANY);
    if (heaps.size() != 2) {
      throw new IOException("the heap was looked at after these items: " + heaps);
    }
    heaps.forEach(
        (items, bytes) ->
            report.line(
                String.format(
                    Locale.ROOT,
                    "heap after a collection at %,d items: %.1f MB",
                    items,
                    megabytes(bytes))));
    double grown = megabytes(heaps.lastEntry().getValue() - heaps.firstEntry().getValue());
    report.judge(
        Goal.atMost("Heap at the export's end over that at 100,000 items", "MB", 8),
        // One that has shrunk has not grown.
        new Ratios(List.of(Math.max(grown, 0.01))));
  }

  private static void large(Report report, Store store) throws IOException, InterruptedException {
    List<Long> heaps = new ArrayList<>();
    String done =
        export(
            store,
            number -> Bulk.item(number, number < SMALL ? 433 : LARGE_DATA),
            Bulk.inOrder(SMALL + LARGE),
            LARGE_RATE,
            (server, items) -> {
              if (items > SMALL + LARGE / 10 && heaps.isEmpty()) {
                heaps.add(Heap.afterCollection(server.pid()));
              }
            });
    report.line(
        String.format(
            Locale.ROOT, "%,d items of 400 KB behind %,d small ones: %s", LARGE, SMALL, done));
    requireItems(done, SMALL + LARGE);
    if (heaps.isEmpty()) {
      throw new IOException("the heap was not looked at among the large items");
    }
    heaps.forEach(
        bytes ->
            report.line(
                String.format(
                    Locale.ROOT,
                    "heap after a collection among the large ones: %.1f MB",
                    megabytes(bytes))));
  }

  /** Looks at a server while it exports. */
  private interface Look {
    void at(ServerProcess server, long items) throws IOException, InterruptedException;
  }

  /** Fills a table and exports it; the first line of what the export said. */
  private static String export(
      Store store,
      IntFunction<Map<String, AttributeValue>> items,
      List<Integer> order,
      int rate,
      Look look)
      throws IOException, InterruptedException {
    Path folder = Files.createTempDirectory(Scratch.folder(), "export-");
    try {
      store.configure(folder);
      try (ServerProcess server = ServerProcess.startOn(folder, HEAP)) {
        Items.createTable(server.client());
      }
      store.fill(folder, items, order);
      try (ServerProcess server = ServerProcess.startOn(folder, HEAP)) {
        List<Exception> failed = new ArrayList<>();
        List<String> done =
            server
                .shell()
                .run(
                    line -> {
                      try {
                        look.at(server, number(line));
                      } catch (IOException | InterruptedException e) {
                        failed.add(e);
                      }
                    },
                    "snapshot:export",
                    "bench",
                    folder.toAbsolutePath().resolve("bench.jsonl").toString(),
                    "--rate",
                    Integer.toString(rate));
        if (!failed.isEmpty()) {
          throw new IOException(failed.get(0));
        }
        return done.get(0);
      }
    } finally {
      Folders.delete(folder);
    }
  }

  private static void requireItems(String done, int items) throws IOException {
    if (number(done) != items) {
      throw new IOException("not all items were exported: " + done);
    }
  }

  /** Returns the item count in a line of an export's output, or 0 if the line has none. */
  private static long number(String line) {
    Matcher count = Pattern.compile("([0-9][0-9,]*) item").matcher(line);
    return count.find() ? Long.parseLong(count.group(1).replace(",", "")) : 0;
  }

  private static double megabytes(long bytes) {
    return bytes / (double) (1 << 20);
  }
}
