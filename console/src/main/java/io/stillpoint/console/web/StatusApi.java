package io.stillpoint.console.web;

import static io.stillpoint.console.command.Services.Provider.HEALTH_MONITOR;
import static io.stillpoint.console.command.Services.Provider.METRICS_COLLECTOR;
import static io.stillpoint.console.command.Services.require;

import com.fasterxml.jackson.databind.JsonNode;
import io.stillpoint.api.backend.SettingDescription;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.backup.admin.BackupSummary;
import io.stillpoint.backup.admin.Backups;
import io.stillpoint.backup.admin.DisasterRecovery;
import io.stillpoint.backup.admin.TableVerifier;
import io.stillpoint.console.backend.Instances;
import io.stillpoint.console.command.Services;
import io.stillpoint.console.health.DeploymentHealth;
import io.stillpoint.console.health.HealthMonitor;
import io.stillpoint.console.metrics.MetricsCollector;
import io.stillpoint.console.output.Json;
import io.stillpoint.console.probe.Probe;
import io.stillpoint.console.recovery.PlanReport;
import io.stillpoint.console.server.KnownServers;
import io.stillpoint.console.web.Route.Handler;
import io.stillpoint.console.web.Route.Request;
import io.stillpoint.engine.admin.BackendDetails;
import io.stillpoint.engine.admin.BackendSummary;
import io.stillpoint.engine.admin.Jobs;
import io.stillpoint.engine.admin.Poller;
import io.stillpoint.engine.admin.RecoveryPlanner;
import io.stillpoint.engine.admin.RequestCounts;
import io.stillpoint.engine.admin.RequestStatistics;
import io.stillpoint.engine.admin.Servers;
import io.stillpoint.engine.admin.Snapshots;
import io.stillpoint.engine.admin.Swaps;
import io.stillpoint.engine.admin.Tables;
import io.stillpoint.engine.admin.Usage;
import io.stillpoint.migration.admin.Migrations;
import io.stillpoint.plugins.BackendBundle;
import io.stillpoint.plugins.BackendBundles;
import io.stillpoint.plugins.SharedConfiguration;
import io.stillpoint.triggers.admin.Triggers;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Provides the data that the web console polls. Each resource is read separately, so one failure
 * spoils one panel. Thread-safe.
 */
@Component(service = StatusApi.class)
public final class StatusApi {
  private static final int MAX_BACKUPS = 500;

  /** Limits the load that many open pages cause. */
  private static final Duration MAX_AGE = Duration.ofMillis(250);

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  @Reference volatile Optional<Tables> tableService;
  @Reference volatile Optional<RequestStatistics> statisticsService;
  @Reference volatile Optional<DisasterRecovery> disasterRecoveryService;
  @Reference volatile Optional<TableVerifier> verifierService;
  @Reference volatile Optional<Backups> backupService;
  @Reference volatile Optional<Swaps> swapService;
  @Reference volatile Optional<Jobs> jobService;
  @Reference volatile Optional<Snapshots> snapshotService;
  @Reference volatile Optional<Poller> pollerService;
  @Reference volatile Optional<Servers> serverService;
  @Reference volatile Optional<Migrations> migrationService;
  @Reference volatile Optional<HealthMonitor> healthService;
  @Reference volatile Optional<MetricsCollector> metricsService;
  @Reference volatile Optional<SharedConfiguration> configurationService;
  @Reference volatile Optional<BackendBundles> bundleService;
  @Reference volatile Optional<RecoveryPlanner> plannerService;
  @Reference volatile Optional<Triggers> triggerService;
  @Reference Instances instances;
  @Reference PluginApi plugins;
  @Reference RecoveryApi recovery;

  private final Map<String, Probe<Object>> probes = new ConcurrentHashMap<>();

  /** Cumulative counts, from which the page computes rates and percentiles. */
  record Requests(long epochMillis, List<Double> bounds, List<RequestCounts> counts) {}

  record Instance(BackendSummary summary, Optional<BackendDetails> details) {}

  /** The instances and settings with their owners, and the keys that each backend declares. */
  record InstanceForms(
      List<SharedConfiguration.InstanceSummary> instances,
      List<SharedConfiguration.SettingSummary> settings,
      Map<String, List<SettingDescription>> backends) {}

  /** A table, with the TableDescription of the DynamoDB API. An idle one has no traffic. */
  record Table(Tables.Settings settings, JsonNode description, Optional<Usage.Traffic> traffic) {}

  /** The newest of the {@code total} backups that match a search. */
  record BackupPage(
      int total, List<BackupSummary> rows, Map<String, RecoveryApi.Verification> verifications) {}

  /** Leaves out the findings, which name item keys: reading may need no sign-in. */
  record Verified(String scope, Instant time, long items, long mismatches, long repaired) {}

  /** Responds with a value for {@code Json} that is the same for all callers of the route. */
  Handler shared(Supplier<Object> source) {
    return Route.json(request -> probe(request.exchange().path(), source));
  }

  /** Like {@link #shared}, for a source that takes the account and the table in the path. */
  Handler sharedOfTable(BiFunction<String, String, Object> source) {
    return Route.json(request -> {
      // Clients choose these names, so their probes must not accumulate.
      probes.values().removeIf(probe -> probe.hasExpired(MAX_AGE));
      return probe(
          request.exchange().path(),
          () -> source.apply(request.parameter("account"), request.parameter("table")));
    });
  }

  PluginApi.Status plugins(Request request) {
    return probe("plugins", plugins::status).under(request.settings());
  }

  /** Lists the triggers. The errors of their functions can quote items. */
  List<Triggers.Summary> triggers(boolean mayReadItems) {
    return probe("triggers", () -> require(triggerService).list()).stream()
        .map(trigger -> mayReadItems ? trigger : trigger.withoutItemData())
        .toList();
  }

  Table table(String account, String name) {
    Tables tables = require(tableService);
    return new Table(
        tables.settings(account, name),
        Json.read(tables.describeJson(account, name)).path("Table"),
        require(statisticsService).usage().tables().stream()
            .filter(row -> row.account().equals(account) && row.name().equals(name))
            .findAny());
  }

  Object archives(String account, String name) {
    return require(disasterRecoveryService).archives(account, name);
  }

  List<Verified> verifications(String account, String name) {
    return probe("verifications", () -> require(verifierService).list()).stream()
        .filter(last -> last.account().equals(account) && last.table().equals(name))
        .map(last ->
            new Verified(
                last.scope().label(),
                last.time(),
                last.items(),
                last.mismatches(),
                last.repaired()))
        .toList();
  }

  /** Finds the backups whose ACCOUNT:TABLE:NAME contains a text, in any case. */
  BackupPage searchBackups(Request request) {
    String text = request.parameter("text").toLowerCase(Locale.ROOT);
    List<BackupSummary> matches =
        probe("backups", () -> require(backupService).list()).stream()
            .filter(backup ->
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

  Object requests() {
    return new Requests(
        System.currentTimeMillis(),
        RequestStatistics.BUCKET_BOUNDS,
        require(statisticsService).counts());
  }

  Object backends() {
    return instances.list().stream()
        .map(row -> new Instance(row, instances.describe(row)))
        .toList();
  }

  Object tables() {
    return require(tableService).list();
  }

  Object swaps() {
    return require(swapService).list();
  }

  Object jobs() {
    return require(jobService).list();
  }

  Object snapshots() {
    return require(snapshotService).list();
  }

  Object recentRequests() {
    return require(statisticsService).recent();
  }

  Object poller() {
    return require(pollerService).status();
  }

  Object servers() {
    return KnownServers.read(require(serverService));
  }

  Object migrations() {
    return require(migrationService).list();
  }

  Object archivedTables() {
    return require(disasterRecoveryService).archivedTables();
  }

  Object recoveryPlan() {
    return PlanReport.of(require(plannerService).plan(), Map.of(), instances.list());
  }

  Object health() {
    return DeploymentHealth.byCause(
        DeploymentHealth.combine(
            require(healthService, HEALTH_MONITOR).recentResults(),
            serverService.map(Servers::lastKnownOthers).orElse(List.of())));
  }

  Object instanceForms() {
    return new InstanceForms(
        require(configurationService, Services.Provider.PLUGIN_MANAGER).instances(),
        require(configurationService, Services.Provider.PLUGIN_MANAGER).settings(),
        require(bundleService, Services.Provider.PLUGIN_MANAGER).all().stream()
            .collect(
                Collectors.toMap(
                    BackendBundle::backend, BackendBundle::settings, (first, second) -> first)));
  }

  Object metrics() {
    return require(metricsService, METRICS_COLLECTOR).collectContributed();
  }
}
