package io.stillpoint.engine.dynamodb.quota;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.quota.RateLimit.Report;
import io.stillpoint.engine.request.Request;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.Throughput;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.ThrottledException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the rate limits of tables, global indexes and accounts. A limit exists from its first use
 * until its bucket is full again. Thread-safe.
 *
 * <p>Requests use only this server's buckets, and never block. Call {@link #rebalance} and {@link
 * #reloadThrottled} every {@link #INTERVAL}, each from one thread at a time.
 */
public final class Quotas {
  public static final Duration INTERVAL = Duration.ofSeconds(1);

  private static final Logger LOG = LoggerFactory.getLogger(Quotas.class);
  private static final Duration RELOAD_TIMEOUT = Duration.ofSeconds(2);
  private static final int BODY_BYTES_PER_REQUEST = 1 << 20;

  private final EngineClock clock;
  private final Metadata metadata;
  private final SettingsSource settings;
  private final TableDirectory tables;
  private final DemandExchange exchange;
  private final Map<String, RateLimit> limits = new ConcurrentHashMap<>();
  private final Map<TableId, TableHandle> throttled = new ConcurrentHashMap<>();
  private volatile Map<String, List<Report>> otherServers = Map.of();

  public Quotas(
      EngineClock clock, Metadata metadata, SettingsSource settings, TableDirectory tables) {
    this.clock = clock;
    this.metadata = metadata;
    this.settings = settings;
    this.tables = tables;
    exchange = new DemandExchange(clock, metadata);
  }

  /** Counts a request toward its account's rate, or returns false if that is exceeded. */
  public boolean tryCountRequest(String account) {
    RateLimit limit = accountLimit(account);
    if (limit == null) {
      return true;
    }
    boolean admitted = limit.admits();
    if (admitted) {
      limit.take(1);
    }
    return admitted;
  }

  /**
   * Counts each full megabyte of a body as another request, for the work of inflating and parsing.
   *
   * @param bytes the uncompressed size
   */
  public void countBody(String account, int bytes) {
    int requests = bytes / BODY_BYTES_PER_REQUEST;
    RateLimit limit = requests == 0 ? null : accountLimit(account);
    if (limit != null) {
      limit.take(requests);
    }
  }

  /**
   * Returns the error for a request that {@link #tryCountRequest} has refused.
   *
   * @param call null if the request was not parsed
   */
  public ThrottledException rateExceeded(Request request, @Nullable Call call) {
    long rate = settings.current().quotas().requestsPerSecond(request.caller().account());
    return Throttles.account(settings.current().region(), request, call, rate);
  }

  /**
   * Returns the error for a table or global index that has no capacity left, and otherwise null.
   *
   * @param index null for the table, whose capacity its local indexes share
   */
  public @Nullable ThrottledException check(
      TableHandle table, @Nullable IndexDefinition index, boolean write) {
    RateLimit limit = capacityLimit(table.definition(), index, write);
    if (limit == null || limit.admits()) {
      return null;
    }
    throttled.put(table.id(), table);
    return Throttles.capacity(settings.current().region(), table.definition(), index, write);
  }

  /** Takes capacity as selected for {@link #check}, or returns it if the amount is negative. */
  public void take(
      TableDefinition table, @Nullable IndexDefinition index, boolean write, long halfUnits) {
    RateLimit limit = capacityLimit(table, index, write);
    if (limit != null) {
      limit.take(halfUnits / 2.0);
    }
  }

  /** Returns whether the table's own write capacity is enforced. */
  public boolean limitsWrites(TableDefinition table) {
    return rate(table, null, true) > 0;
  }

  /** Returns the enforced units per second, or 0 for no limit. */
  private long rate(TableDefinition table, @Nullable IndexDefinition index, boolean write) {
    if (!settings.current().quotas().enforceCapacity()) {
      return 0;
    }
    Throughput throughput = index == null ? table.throughput() : index.throughput();
    Throughput.Units units =
        table.billingMode().equals(TableDefinition.PROVISIONED)
            ? throughput.provisioned()
            : throughput.onDemand();
    return write ? units.write() : units.read();
  }

  private @Nullable RateLimit accountLimit(String account) {
    long rate = settings.current().quotas().requestsPerSecond(account);
    return rate <= 0 ? null : findOrCreate(account, rate, 1);
  }

  private @Nullable RateLimit capacityLimit(
      TableDefinition table, @Nullable IndexDefinition index, boolean write) {
    long rate = rate(table, index, write);
    if (rate <= 0) {
      return null;
    }
    return findOrCreate(
        limitName(table, index, write), rate, settings.current().quotas().burstSeconds());
  }

  /** Returns the name under which all servers know a limit, such as TABLE_ID/w or TABLE_ID/r16. */
  private static String limitName(
      TableDefinition table, @Nullable IndexDefinition index, boolean write) {
    return table.id().value() + (write ? "/w" : "/r") + (index == null ? "" : index.space());
  }

  private RateLimit findOrCreate(String name, long requested, int burstSeconds) {
    long rate = Math.min(requested, RateLimit.MAX_RATE);
    return limits
        .computeIfAbsent(
            name,
            key ->
                new RateLimit(clock, rate, burstSeconds, otherServers.getOrDefault(key, List.of())))
        .resize(rate, burstSeconds);
  }

  /** Drops unused limits, and divides the others anew among the servers. Blocks. */
  public void rebalance() {
    Map<String, Report> own = new HashMap<>();
    limits.forEach((name, limit) -> {
      Report report = limit.report();
      if (report == null) {
        limits.remove(name);
      } else {
        own.put(name, report);
      }
    });
    try {
      if (!settings.current().quotas().limitsRates()) {
        limits.clear();
        otherServers = Map.of();
      } else if (metadata.isShared()) {
        otherServers = exchange.exchange(own);
        limits.forEach(
            (name, limit) -> limit.shareWith(otherServers.getOrDefault(name, List.of())));
      }
    } catch (StorageException | ServiceException e) {
      LOG.debug("This server keeps its shares of the quotas: {}", e.getMessage());
    }
  }

  /**
   * Reloads the tables that were throttled. Their requests do not reach the revision fence, and so
   * would not notice that another server has raised the capacity. Blocks.
   */
  public void reloadThrottled() {
    for (TableHandle table : List.copyOf(throttled.values())) {
      throttled.remove(table.id());
      try {
        tables.latest(
            table.definition().name(),
            CallContext.forBackground(
                table.definition().account(), Deadline.after(RELOAD_TIMEOUT)));
      } catch (StorageException | ServiceException e) {
        LOG.debug("Cannot reload the table '{}': {}", table.definition().name(), e.getMessage());
      }
    }
  }
}
