package io.stillpoint.console.web;

import com.fasterxml.jackson.databind.JsonNode;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.console.backend.Instances;
import io.stillpoint.console.command.Shell;
import io.stillpoint.console.health.HealthMonitor;
import io.stillpoint.console.metrics.MetricsCollector;
import io.stillpoint.console.output.Json;
import io.stillpoint.console.probe.Probe;
import io.stillpoint.console.server.KnownServers;
import io.stillpoint.engine.admin.BackendDetails;
import io.stillpoint.engine.admin.BackendSummary;
import io.stillpoint.engine.admin.BackupSummary;
import io.stillpoint.engine.admin.Backups;
import io.stillpoint.engine.admin.DisasterRecovery;
import io.stillpoint.engine.admin.Jobs;
import io.stillpoint.engine.admin.Migrations;
import io.stillpoint.engine.admin.Poller;
import io.stillpoint.engine.admin.RequestCounts;
import io.stillpoint.engine.admin.RequestStatistics;
import io.stillpoint.engine.admin.Servers;
import io.stillpoint.engine.admin.Swaps;
import io.stillpoint.engine.admin.TableVerifier;
import io.stillpoint.engine.admin.Tables;
import io.stillpoint.engine.admin.Usage;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Provides the data that the web console polls. Each resource is read separately, so one failure
 * spoils one panel. Thread-safe.
 */
final class StatusApi {
  private static final Set<String> RESOURCES =
      Set.of(
          "requests",
          "backends",
          "tables",
          "swaps",
          "jobs",
          "poller",
          "health",
          "metrics",
          "plugins",
          "servers",
          "migrations",
          "archives");

  /** A resource of one table, such as {@code table:000000000000:Music}. */
  private static final Pattern OF_TABLE =
      Pattern.compile("(table|archives|verifications):(\\d{12}):([\\w.-]{3,255})");

  private static final String BACKUP_SEARCH = "backups:";
  private static final int MAX_BACKUPS = 500;

  /** Limits the load that many open pages cause. */
  private static final Duration MAX_AGE = Duration.ofMillis(250);

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Shell shell;
  private final PluginApi plugins;
  private final RecoveryApi recovery;
  private final Map<String, Probe<Object>> probes = new ConcurrentHashMap<>();

  /** Cumulative counts, from which the page computes rates and percentiles. */
  record Requests(long epochMillis, List<Double> bounds, List<RequestCounts> counts) {}

  record Instance(BackendSummary summary, Optional<BackendDetails> details) {}

  /** A table, with the TableDescription of the DynamoDB API. An idle one has no traffic. */
  record Table(Tables.Settings settings, JsonNode description, Optional<Usage.Traffic> traffic) {}

  /** The newest of the {@code total} backups that match a search. */
  record BackupPage(
      int total, List<BackupSummary> rows, Map<String, RecoveryApi.Verification> verifications) {}

  /** Leaves out the findings, which name item keys: reading may need no sign-in. */
  record Verified(String scope, Instant time, long items, long mismatches, long repaired) {}

  StatusApi(Shell shell, PluginApi plugins, RecoveryApi recovery) {
    this.recovery = recovery;
    this.plugins = plugins;
    this.shell = shell;
  }

  /** Returns a resource as a value for {@code Json}, or throws {@link AdminException}. */
  Object read(String resource) {
    Matcher ofTable = OF_TABLE.matcher(resource);
    if (ofTable.matches()) {
      // Clients choose these names, so their probes must not accumulate.
      probes.values().removeIf(probe -> probe.hasExpired(MAX_AGE));
      return probe(
          resource, () -> readOfTable(ofTable.group(1), ofTable.group(2), ofTable.group(3)));
    }
    if (resource.startsWith(BACKUP_SEARCH)) {
      return searchBackups(resource.substring(BACKUP_SEARCH.length()).toLowerCase(Locale.ROOT));
    }
    if (!RESOURCES.contains(resource)) {
      throw HttpException.notFound();
    }
    return probe(resource, () -> load(resource));
  }

  private Object readOfTable(String kind, String account, String name) {
    return switch (kind) {
      case "table" -> {
        Tables tables = shell.service(Tables.class);
        yield new Table(
            tables.settings(account, name),
            Json.read(tables.describeJson(account, name)).path("Table"),
            shell.service(RequestStatistics.class).usage().tables().stream()
                .filter(row -> row.account().equals(account) && row.name().equals(name))
                .findAny());
      }
      case "archives" -> shell.service(DisasterRecovery.class).archives(account, name);
      default ->
          probe("verifications", () -> shell.service(TableVerifier.class).list()).stream()
              .filter(last -> last.account().equals(account) && last.table().equals(name))
              .map(
                  last ->
                      new Verified(
                          last.scope(),
                          last.time(),
                          last.items(),
                          last.mismatches(),
                          last.repaired()))
              .toList();
    };
  }

  /** Finds the backups whose ACCOUNT:TABLE:NAME contains a lower-case text. */
  private BackupPage searchBackups(String text) {
    List<BackupSummary> matches =
        probe("backups", () -> shell.service(Backups.class).list()).stream()
            .filter(
                backup ->
                    String.join(":", backup.account(), backup.table(), backup.name())
                        .toLowerCase(Locale.ROOT)
                        .contains(text))
            .sorted(Comparator.comparing(BackupSummary::time).reversed())
            .toList();
    return new BackupPage(
        matches.size(), matches.stream().limit(MAX_BACKUPS).toList(), recovery.verifications());
  }

  /** Shares a read among the open pages. A name must always have the same type of value. */
  @SuppressWarnings("unchecked")
  private <T> T probe(String name, Supplier<T> source) {
    return (T)
        probes
            .computeIfAbsent(name, key -> new Probe<>(name, source::get))
            .read(MAX_AGE)
            .await(Deadline.after(TIMEOUT));
  }

  private Object load(String resource) {
    return switch (resource) {
      case "requests" ->
          new Requests(
              System.currentTimeMillis(),
              RequestStatistics.BUCKET_BOUNDS,
              shell.service(RequestStatistics.class).counts());
      case "backends" ->
          Instances.list(shell).stream()
              .map(row -> new Instance(row, Instances.describe(shell, row)))
              .toList();
      case "tables" -> shell.service(Tables.class).list();
      case "swaps" -> shell.service(Swaps.class).list();
      case "jobs" -> shell.service(Jobs.class).list();
      case "poller" -> shell.service(Poller.class).status();
      case "servers" -> KnownServers.read(shell.service(Servers.class));
      case "migrations" -> shell.service(Migrations.class).list();
      case "archives" -> shell.service(DisasterRecovery.class).archivedTables();
      case "plugins" -> plugins.status();
      case "health" -> shell.service(HealthMonitor.class).recentResults();
      case "metrics" -> shell.service(MetricsCollector.class).collectContributed();
      default -> throw new IllegalArgumentException(resource);
    };
  }
}
