package io.stillpoint.bench;

import io.stillpoint.bench.load.Items;
import io.stillpoint.bench.load.PacedPuts;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.measure.Ratios;
import io.stillpoint.bench.postgres.PostgresServer;
import io.stillpoint.bench.server.Folders;
import io.stillpoint.bench.server.ServerKind;
import io.stillpoint.bench.server.ServerProcess;
import io.stillpoint.bench.snapshot.Bulk;
import io.stillpoint.bench.snapshot.Heap;
import io.stillpoint.bench.swap.BareCopy;
import io.stillpoint.sqlite.SqliteInstance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A table goes from SQLite to PostgreSQL and back while 500 writes a second go on: first right
 * after the server's start, when its code is not compiled yet, then once more.
 */
final class SwapTime {
  /** System property: fewer items, to see whether it runs. */
  private static final int COUNT = Integer.getInteger("stillpoint.bench.items", 1_000_000);

  /** With its keys and names, 200 bytes. */
  private static final int DATA = 183;

  private static final int WRITES = 500;
  private static final int LATE_PERCENT = 50;
  private static final String HEAP = "-Xmx256m";
  private static final Pattern COPIED = Pattern.compile("COPYING (\\d+)% ([\\d,]+)/s");
  private static final Pattern PAUSE = Pattern.compile("\"pauseMillis\":(\\d+)");

  private final Report report;
  private final List<Double> pauses = new ArrayList<>();

  private SwapTime(Report report) {
    this.report = report;
  }

  static void run(Report report) throws IOException, InterruptedException, SQLException {
    report.heading(
        String.format(
            Locale.ROOT,
            "swap: %,d items of 200 bytes between SQLite and PostgreSQL, %d puts/s, %s",
            COUNT,
            WRITES,
            HEAP));
    Path folder = Files.createTempDirectory(Scratch.folder(), "swap-");
    try (PostgresServer postgres = new PostgresServer(Scratch.folder())) {
      new SwapTime(report).measure(folder, postgres);
    } finally {
      Folders.delete(folder);
    }
  }

  private void measure(Path folder, PostgresServer postgres)
      throws IOException, InterruptedException, SQLException {
    try (ServerProcess server = ServerProcess.startOn(folder, "")) {
      Items.createTable(server.client());
    }
    Path database = ServerKind.data(folder).resolve("data/local.db");
    try (SqliteInstance instance = Bulk.open(database)) {
      Bulk.load(
          instance.storage(),
          Bulk.table(instance.storage(), "bench"),
          number -> Bulk.item(number, DATA),
          Bulk.inOrder(COUNT));
    }
    postgres.addInstance(folder, "pg");
    double toPostgres;
    double toSqlite;
    try (Connection connection = postgres.connect()) {
      toPostgres = BareCopy.toPostgres(database, connection);
      toSqlite = BareCopy.toSqlite(connection, folder.resolve("bare.db"));
    }
    report.line(
        String.format(
            Locale.ROOT,
            "bare loops: %,.0f/s to PostgreSQL, %,.0f/s to SQLite",
            toPostgres,
            toSqlite));
    try (ServerProcess server = ServerProcess.startOn(folder, HEAP);
        PacedPuts writer =
            new PacedPuts(server.client().endpoint(), COUNT / Items.PER_PARTITION, WRITES)) {
      for (String when : List.of("right after the start", "once more")) {
        report.line(when + ":");
        double there = move(server, writer, "pg");
        finish(server);
        double back = move(server, writer, "local");
        finish(server);
        report.judge(
            Goal.atLeast("Copy to PostgreSQL during puts, " + when, "bare loop", 0.5),
            new Ratios(List.of(there / toPostgres)));
        report.judge(
            Goal.atLeast("Copy to SQLite during puts, " + when, "bare loop", 0.5),
            new Ratios(List.of(back / toSqlite)));
      }
      report.line(String.format(Locale.ROOT, "%.0f puts/s went on", writer.rate()));
      writer.requireNoError();
      report.judge(Goal.atMost("Write pause", "ms", 250), new Ratios(pauses));
    }
  }

  /** Swaps the table; how many entries a second were copied. */
  private double move(ServerProcess server, PacedPuts writer, String to)
      throws IOException, InterruptedException {
    List<Long> heaps = new ArrayList<>();
    double[] rate = new double[1];
    long unused = writer.longestMillis();
    long began = System.nanoTime();
    List<String> begun = server.shell().run(line -> {}, "backend:swap", "bench", "--to", to);
    String held =
        String.join(
            "\n",
            server
                .shell()
                .run(
                    line -> {
                      Matcher copied = COPIED.matcher(line);
                      if (copied.find()) {
                        rate[0] = Double.parseDouble(copied.group(2).replace(",", ""));
                        boolean late = Integer.parseInt(copied.group(1)) >= LATE_PERCENT;
                        if (heaps.isEmpty() || (late && heaps.size() == 1)) {
                          heaps.add(heap(server));
                        }
                      }
                    },
                    "swap:status",
                    "bench",
                    "--wait",
                    "--json"));
    Matcher pause = PAUSE.matcher(held);
    if (!held.contains("\"state\":\"CUT_OVER\"") || !pause.find()) {
      throw new IOException("the swap did not end well: " + begun + held);
    }
    if (rate[0] == 0) {
      throw new IOException("the copy was over before its rate was seen; it needs more items");
    }
    pauses.add(Math.max(1, Double.parseDouble(pause.group(1))));
    report.line(
        String.format(
            Locale.ROOT,
            "to %s: copied %,.0f/s, in all %.1f s, writes paused %s ms, longest put %d ms, heap %s"
                + " MB",
            to,
            rate[0],
            (System.nanoTime() - began) / 1e9,
            pause.group(1),
            writer.longestMillis(),
            heaps.stream().map(bytes -> Long.toString(bytes >> 20)).toList()));
    if (heaps.size() > 1) {
      report.judge(
          Goal.atMost("Heap late in the copy over that at its beginning, to " + to, "MB", 16),
          new Ratios(List.of(Math.max(0.01, (heaps.get(1) - heaps.get(0)) / (double) (1 << 20)))));
    }
    return rate[0];
  }

  private static long heap(ServerProcess server) {
    try {
      return Heap.afterCollection(server.pid());
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void finish(ServerProcess server) throws IOException, InterruptedException {
    List<String> begun = server.shell().run(line -> {}, "swap:finish", "bench");
    List<String> ended = server.shell().run(line -> {}, "swap:status", "bench", "--wait", "--json");
    if (!String.join("\n", ended).contains("\"state\":\"ENDED\"")) {
      throw new IOException("the swap did not end: " + begun + ended);
    }
  }
}
