package io.stillpoint.engine.dynamodb.usage;

import io.stillpoint.engine.admin.Metric;
import io.stillpoint.engine.admin.Usage;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.ThrottledException;
import io.stillpoint.protocol.model.TableRef;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link Usage} and its metrics. Call {@link #rotate} every {@link #INTERVAL}.
 * Thread-safe, and never blocks.
 */
public final class UsageTracker implements Usage {
  public static final Duration INTERVAL = Duration.ofSeconds(10);

  private final TableDirectory directory;
  private final EngineClock clock;
  private final CounterSet tables = new CounterSet();
  private final CounterSet accounts = new CounterSet();
  private final CounterSet accessKeys = new CounterSet();

  /** The time since one rotation, and the keys that were accessed until the next. */
  private record Period(long startNanos, KeySample keys) {}

  private volatile Period previous;
  private volatile Period current;

  public UsageTracker(TableDirectory directory) {
    this.directory = directory;
    clock = directory.registry().clock();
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
    int throttle = throttleOf(error);
    // addThrottle has already counted these for the table and the account.
    int uncounted = throttle == Counters.CAPACITY_THROTTLES ? -1 : throttle;
    add(accounts.get(account, ""), uncounted, bucket, nanos);
    if (caller.grant() != null) {
      add(accessKeys.get(account, caller.grant().keyName()), throttle, bucket, nanos);
    }
    for (String table :
        named.size() == 1
            ? List.of(named.get(0).name())
            : named.stream().map(TableRef::name).distinct().toList()) {
      // Clients choose the names, so only those of existing tables may create counters.
      if (directory.expectedInstance(account, table) != null) {
        add(tables.get(account, table), uncounted, bucket, nanos);
      }
    }
  }

  /** Returns the position of the counter for an error, or -1 if the request was not throttled. */
  private static int throttleOf(@Nullable ServiceException error) {
    if (!(error instanceof ThrottledException)) {
      return -1;
    }
    return switch (error.type()) {
      case REQUEST_LIMIT_EXCEEDED -> Counters.ACCOUNT_THROTTLES;
      case SERVICE_UNAVAILABLE -> Counters.OVERLOAD_THROTTLES;
      default -> Counters.CAPACITY_THROTTLES;
    };
  }

  private static void add(Counters counters, int throttle, int bucket, long nanos) {
    counters.add(Counters.BUCKETS + bucket, 1);
    counters.add(Counters.MICROS, nanos / 1000);
    if (throttle >= 0) {
      counters.add(throttle, 1);
    }
  }

  /** Counts capacity that a table or one of its indexes has consumed. */
  public void addCapacity(TableDefinition table, boolean write, long halfUnits) {
    add(table, write ? Counters.WRITE_HALF_UNITS : Counters.READ_HALF_UNITS, halfUnits);
  }

  /** Counts a refusal for lack of capacity, which may concern only part of a request. */
  public void addThrottle(TableDefinition table) {
    add(table, Counters.CAPACITY_THROTTLES, 1);
  }

  private void add(TableDefinition table, int position, long amount) {
    tables.get(table.account(), table.name()).add(position, amount);
    accounts.get(table.account(), "").add(position, amount);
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
    previous.keys().estimate(accesses);
    current.keys().estimate(accesses);
    double seconds = windowSeconds();
    List<HotKey> keys = new ArrayList<>();
    accesses.forEach(
        (key, count) ->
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
    return mapSeries(counters -> counters::metrics).stream().flatMap(metrics -> metrics).toList();
  }

  @Override
  public List<Histogram> latencies() {
    return mapSeries(counters -> counters::latencies);
  }

  /** Applies a function to each series' counters, and then to its prefix and labels. */
  private <T> List<T> mapSeries(
      Function<Counters, BiFunction<String, Map<String, String>, T>> reader) {
    List<T> results = new ArrayList<>();
    tables
        .series()
        .forEach(
            (name, counters) ->
                results.add(
                    reader
                        .apply(counters)
                        .apply("table", Map.of("account", name.account(), "table", name.name()))));
    accounts
        .series()
        .forEach(
            (name, counters) ->
                results.add(
                    reader.apply(counters).apply("account", Map.of("account", name.account()))));
    return results;
  }
}
