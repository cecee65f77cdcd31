package io.stillpoint.engine.dynamodb.usage;

import io.stillpoint.engine.admin.Metric;
import io.stillpoint.engine.admin.Usage;
import io.stillpoint.engine.admin.Usage.Traffic;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.model.TableRef;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts the requests, capacity and throttles of each table, account and access key, and samples
 * the partition keys that they access. Thread-safe, and never blocks.
 *
 * <p>Metrics show totals. {@link Usage} shows rates, which are averaged over the previous period
 * and the current one. Call {@link #rotate} every {@link #INTERVAL} to begin a new period.
 */
public final class UsageTracker implements Usage {
  public static final Duration INTERVAL = Duration.ofSeconds(10);

  private final EngineClock clock;
  private final TableDirectory directory;
  private final CounterSet tables = new CounterSet();
  private final CounterSet accounts = new CounterSet();
  private final CounterSet accessKeys = new CounterSet();

  /** The time from one rotation to the next, with a sample of the keys accessed during it. */
  private record Period(long startNanos, KeySample keys) {}

  private volatile Period previous;
  private volatile Period current;

  public UsageTracker(EngineClock clock, TableDirectory directory) {
    this.clock = clock;
    this.directory = directory;
    previous = new Period(clock.nanoTime(), new KeySample());
    current = new Period(clock.nanoTime(), new KeySample());
  }

  /**
   * Counts an authenticated request toward its account, its key and each of its tables.
   *
   * @param bucket the position of its latency in {@link RequestStatistics#BUCKET_BOUNDS}
   * @param error null if it succeeded
   */
  public void addRequest(
      Caller caller,
      List<TableRef> named,
      @Nullable ServiceException error,
      int bucket,
      long nanos) {
    String account = caller.account();
    ThrottleReason throttle = ThrottleReason.of(error);
    if (caller.principal() != null) {
      count(accessKeys.get(account, counterName(caller.name())), throttle, bucket, nanos);
    }
    // For tables and accounts, addThrottle has already counted the refusals for lack of capacity.
    ThrottleReason uncounted = throttle == ThrottleReason.CAPACITY ? null : throttle;
    count(countersOfAccount(account), uncounted, bucket, nanos);
    for (String table : distinctNames(named)) {
      // Clients choose the names, so only those of existing tables may create counters.
      if (directory.expectedInstance(account, table) != null) {
        count(tables.get(account, table), uncounted, bucket, nanos);
      }
    }
  }

  /** Clients choose the names of sessions, so all sessions of a role share its counters. */
  private static String counterName(String principal) {
    int slash = principal.indexOf('/');
    return slash < 0 ? principal : principal.substring(0, slash) + "/*";
  }

  private static List<String> distinctNames(List<TableRef> named) {
    if (named.size() == 1) {
      // Nearly every request takes this path, so it avoids the cost of a stream.
      return List.of(named.get(0).name());
    }
    return named.stream().map(TableRef::name).distinct().toList();
  }

  private static void count(
      Counters counters, @Nullable ThrottleReason throttle, int bucket, long nanos) {
    counters.addRequest(bucket, nanos);
    if (throttle != null) {
      counters.addThrottle(throttle);
    }
  }

  /** Counts capacity that a table or one of its indexes has consumed, in halves of a unit. */
  public void addCapacity(TableDefinition table, boolean write, long halfUnits) {
    tables.get(table.account(), table.name()).addCapacity(write, halfUnits);
    countersOfAccount(table.account()).addCapacity(write, halfUnits);
  }

  /** Counts a refusal for lack of capacity, which may concern only part of a request. */
  public void addThrottle(TableDefinition table) {
    tables.get(table.account(), table.name()).addThrottle(ThrottleReason.CAPACITY);
    countersOfAccount(table.account()).addThrottle(ThrottleReason.CAPACITY);
  }

  private Counters countersOfAccount(String account) {
    return accounts.get(account, "");
  }

  /** Counts an access to a partition of a table or, unless the index is empty, of an index. */
  public void addAccess(TableDefinition table, String index, List<AttributeValue> partition) {
    current.keys().add(table, index, partition);
  }

  /** Advances the window over which rates are averaged. */
  public void rotate() {
    previous = current;
    current = new Period(clock.nanoTime(), new KeySample());
    List.of(tables, accounts, accessKeys).forEach(CounterSet::rotate);
  }

  private double windowSeconds() {
    return Math.max(1, (clock.nanoTime() - previous.startNanos()) / 1e9);
  }

  @Override
  public List<Traffic> tables() {
    return tables.traffic(windowSeconds());
  }

  @Override
  public List<Traffic> accessKeys() {
    return accessKeys.traffic(windowSeconds());
  }

  @Override
  public List<HotKey> partitionKeys() {
    Map<KeySample.Key, Double> accesses = new HashMap<>();
    previous.keys().addEstimatesTo(accesses);
    current.keys().addEstimatesTo(accesses);
    double seconds = windowSeconds();
    List<HotKey> keys = new ArrayList<>();
    accesses.forEach((key, count) ->
        keys.add(
            new HotKey(
                key.account(), key.table(), key.index(), text(key.values()), count / seconds)));
    keys.sort(Comparator.comparingDouble(HotKey::accessesPerSecond).reversed());
    return keys;
  }

  private static String text(List<AttributeValue> values) {
    return values.stream()
        .map(value -> CanonicalJson.encode(value).utf8())
        .collect(Collectors.joining(","));
  }

  /** Returns the counters of tables and accounts. */
  public List<Metric> metrics() {
    return series().stream().flatMap(Series::metrics).toList();
  }

  @Override
  public List<Histogram> latencies() {
    return series().stream().map(Series::latencies).toList();
  }

  /** The counters of one table or account, and the prefix and labels of their metrics. */
  private record Series(String prefix, Map<String, String> labels, Counters counters) {
    Stream<Metric> metrics() {
      return counters.metrics(prefix, labels);
    }

    Histogram latencies() {
      return counters.latencies(prefix, labels);
    }
  }

  private List<Series> series() {
    List<Series> series = new ArrayList<>();
    for (Map.Entry<CounterSet.Name, Counters> table : tables.series().entrySet()) {
      CounterSet.Name name = table.getKey();
      Map<String, String> labels = Map.of("account", name.account(), "table", name.name());
      series.add(new Series("table", labels, table.getValue()));
    }
    for (Map.Entry<CounterSet.Name, Counters> account : accounts.series().entrySet()) {
      Map<String, String> labels = Map.of("account", account.getKey().account());
      series.add(new Series("account", labels, account.getValue()));
    }
    return series;
  }
}
