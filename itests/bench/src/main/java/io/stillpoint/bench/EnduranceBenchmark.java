package io.stillpoint.bench;

import static io.stillpoint.bench.load.Json.json;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.bench.load.CheckedWrites;
import io.stillpoint.bench.load.Deliveries;
import io.stillpoint.bench.load.Load;
import io.stillpoint.bench.load.ProductionTable;
import io.stillpoint.bench.load.SlowBackup;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.measure.Trend;
import io.stillpoint.bench.server.Await;
import io.stillpoint.bench.server.Client;
import io.stillpoint.bench.server.HeapProbe;
import io.stillpoint.bench.server.ServerProcess;
import io.stillpoint.bench.server.TriggerFunction;
import io.stillpoint.bench.workload.Backend;
import io.stillpoint.bench.workload.Deployment;
import io.stillpoint.bench.workload.WorkloadOptions;
import io.stillpoint.support.concurrent.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes to a production table on PostgreSQL at half of its top rate for an hour, with expiring
 * items, a trigger, a slow backup and a small heap. Nothing may keep growing, and the data must be
 * right afterward.
 */
record EnduranceBenchmark(WorkloadOptions options, Report report) {
  private static final String JAVA_OPTIONS = "-Xmx256m -XX:+ExitOnOutOfMemoryError";
  private static final int CLIENTS = 256;
  private static final int PERIODS = 12;
  private static final List<String> INDEXES = List.of("byA", "byB");
  private static final Duration LAG_INTERVAL = Duration.ofSeconds(2);

  /** Lets the load catch up after the heap probe, which pauses the server. */
  private static final Duration AFTER_PROBE = Duration.ofSeconds(2);

  private enum Series {
    STREAM_LAG("stream lag s", 2),
    TRIGGER_LAG("trigger lag s", 2),
    ARCHIVE_LAG("archive lag s", 2),
    TTL_LAG("TTL lag s", 5),
    EXPIRING("expiring items", 1_000),
    HEAP("live heap MB", 4),
    P99("put p99 ms", 10);

    private final String title;

    /** The growth that means nothing, however small the values are. */
    private final double noise;

    Series(String title, double noise) {
      this.title = title;
      this.noise = noise;
    }
  }

  private static final Map<Series, String> LAG_METRICS =
      Map.of(
          Series.STREAM_LAG,
          "stream_lag_seconds",
          Series.TRIGGER_LAG,
          "trigger_lag_seconds",
          Series.ARCHIVE_LAG,
          "pitr_lag_seconds",
          Series.TTL_LAG,
          "ttl_lag_seconds");

  void run() throws Exception {
    Duration duration = options.durationOr(3_600);
    Duration delay = options.delayOr(1);
    Duration period = duration.dividedBy(PERIODS);
    report.heading(
        "endurance: %d s on PostgreSQL, %d ms away, with %s",
        duration.toSeconds(), delay.toMillis(), JAVA_OPTIONS);
    Deliveries deliveries = new Deliveries();
    try (TriggerFunction function = new TriggerFunction(deliveries::accept);
        Deployment deployment = new Deployment(Backend.POSTGRES, options, JAVA_OPTIONS)) {
      ServerProcess server = deployment.startShared(delay, Map.of());
      double rate = measureTopRate(server.client()) / 2;
      ProductionTable table = ProductionTable.create(server.client(), "production");
      function.subscribe(server, table.name());
      SlowBackup backup = SlowBackup.start(server, duration);

      CheckedWrites writes = new CheckedWrites(table, period.dividedBy(5));
      try (Load load = Load.paced(server.client().endpoint(), CLIENTS, rate, writes)) {
        evaluateTrends(observe(server, table, writes, load, period));
        report.evaluate(
            Goal.atLeast("Sustained puts", "the intended rate", 0.98), load.rate() / rate);
        load.throwIfFailed();
      }
      check("Failed puts: " + writes.failedAttempts() + " (goal 0)", writes.failedAttempts() == 0);
      check("The backup holds no snapshot", backup.snapshotId().isEmpty());
      backup.cancel();
      checkData(table, writes, deliveries);
    }
  }

  /** Uses a table of its own, without a trigger, a backup or items that expire. */
  private double measureTopRate(Client client) throws Exception {
    ProductionTable table = ProductionTable.create(client, "calibration");
    Duration warmUp = options.warmUpOr(60);
    Load.Period top;
    try (Load load = Load.atFullSpeed(client.endpoint(), CLIENTS, table.puts(0))) {
      Wait.pause(warmUp);
      load.nextPeriod();
      Wait.pause(warmUp.dividedBy(2));
      top = load.nextPeriod();
    }
    report.line("top rate: %s", top);
    if (top.items() == 0) {
      throw new IOException("No put succeeded. Raise --warm-up.");
    }
    table.awaitArchive();
    return top.itemsPerSecond();
  }

  /** Prints and returns the figures of each period. */
  private List<Map<Series, Double>> observe(
      ServerProcess server, ProductionTable table, CheckedWrites writes, Load load, Duration length)
      throws Exception {
    report.line(
        "period  puts/s%s",
        Stream.of(Series.values())
            .map(series -> "%15s".formatted(series.title))
            .collect(Collectors.joining()));
    List<Map<Series, Double>> periods = new ArrayList<>();
    while (periods.size() < PERIODS) {
      load.nextPeriod();
      Map<Series, Double> figures = highestLags(server, table.name(), Deadline.after(length));
      Load.Period puts = load.nextPeriod();
      figures.put(Series.P99, puts.percentileMillis(99));
      figures.put(Series.HEAP, HeapProbe.liveBytes(server.pid()) / (double) (1 << 20));
      figures.put(Series.EXPIRING, countExpiring(table, writes));
      periods.add(figures);
      report.line(
          "%6d %7.0f%s",
          periods.size(),
          puts.itemsPerSecond(),
          figures.values().stream()
              .map(value -> String.format(Locale.ROOT, "%15.1f", value))
              .collect(Collectors.joining()));
      Wait.pause(AFTER_PROBE);
    }
    return periods;
  }

  /** Returns NaN if the Scan fails. That misses a goal, but leaves the others to be measured. */
  private double countExpiring(ProductionTable table, CheckedWrites writes)
      throws InterruptedException {
    try {
      return Math.max(0.0, (double) table.countItems() - writes.lastingItemCount());
    } catch (IOException e) {
      check("Scan beside the backup: " + e.getMessage(), false);
      return Double.NaN;
    }
  }

  /** A lag that the server never reported is NaN, which does not level off. */
  private static Map<Series, Double> highestLags(ServerProcess server, String table, Deadline end)
      throws Exception {
    Map<Series, Double> lags = new EnumMap<>(Series.class);
    do {
      Wait.pause(LAG_INTERVAL);
      String metrics = server.metrics();
      LAG_METRICS.forEach((series, metric) ->
          Pattern.compile("stillpoint_" + metric + "\\{.*table=\"" + table + "\".*} (\\S+)")
              .matcher(metrics)
              .results()
              .forEach(sample -> lags.merge(series, Double.valueOf(sample.group(1)), Math::max)));
    } while (!end.hasPassed());
    LAG_METRICS.keySet().forEach(series -> lags.putIfAbsent(series, Double.NaN));
    return lags;
  }

  private void evaluateTrends(List<Map<Series, Double>> periods) {
    for (Series series : Series.values()) {
      Trend trend =
          Trend.of(
              periods.stream().map(period -> period.getOrDefault(series, Double.NaN)).toList());
      check(
          String.format(
              Locale.ROOT,
              "Levels off: %s, from %.1f to %.1f",
              series.title,
              trend.middle(),
              trend.last()),
          trend.levelsOff(series.noise));
    }
  }

  private void checkData(ProductionTable table, CheckedWrites writes, Deliveries deliveries)
      throws Exception {
    Await.until(
        "the last items have expired", () -> table.countItems() <= writes.lastingItemCount());
    checkItems(table, writes);
    table.awaitArchive();
    checkItems(table.restoreAs("restored"), writes);
    boolean complete =
        Wait.until(
            Deadline.after(Duration.ofMinutes(5)),
            LAG_INTERVAL,
            () -> writes.matchesDeliveries(deliveries));
    check(
        "The trigger delivered every put (%d) and expiry (%d)"
            .formatted(deliveries.written().cardinality(), deliveries.removed().cardinality()),
        complete);
    check("The trigger kept each item's order", deliveries.outOfOrder() == 0);
  }

  private void checkItems(ProductionTable table, CheckedWrites writes) throws Exception {
    check(
        "Table '%s' has exactly the %d expected items"
            .formatted(table.name(), writes.lastingItemCount()),
        writes.matchesScan(table.scan(json("'ConsistentRead':true"))));
    for (String index : INDEXES) {
      check(
          "So has its index " + index,
          writes.matchesScan(table.scan(json("'IndexName':'%s'", index))));
    }
  }

  /** Also prints the verdict at once, so that a later failure does not lose the hour's results. */
  private void check(String goal, boolean met) {
    report.line("%s %s", goal, met ? "ok" : "MISSED");
    report.record(goal, met);
  }
}
