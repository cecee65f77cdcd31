package io.stillpoint.console.metrics;

import static io.stillpoint.console.command.Services.Provider.HEALTH_MONITOR;
import static io.stillpoint.console.command.Services.Provider.PLUGIN_MANAGER;
import static io.stillpoint.console.command.Services.require;

import io.stillpoint.api.storage.Gauge;
import io.stillpoint.console.backend.Instances;
import io.stillpoint.console.health.HealthMonitor;
import io.stillpoint.engine.admin.BackendDetails;
import io.stillpoint.engine.admin.BackendSummary;
import io.stillpoint.engine.admin.Metric;
import io.stillpoint.engine.admin.Poller;
import io.stillpoint.engine.admin.PollerStatus;
import io.stillpoint.engine.admin.SwapSummary;
import io.stillpoint.engine.admin.Swaps;
import io.stillpoint.plugins.ConfigurationFiles;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Derives metrics from the services that the shell commands use. Methods block as those services
 * do.
 */
@Component(service = ServerMetrics.class)
public final class ServerMetrics {
  /** Prometheus reserves the label {@code instance} for the scraped server. */
  static final String INSTANCE = "backend_instance";

  @Reference volatile Optional<ConfigurationFiles> configurationService;
  @Reference volatile Optional<Poller> pollerService;
  @Reference volatile Optional<Swaps> swapService;
  @Reference volatile Optional<HealthMonitor> healthService;
  @Reference Instances instances;

  List<Metric> backends() {
    List<Metric> metrics = new ArrayList<>();
    for (BackendSummary row : instances.list()) {
      Map<String, String> labels = Map.of(INSTANCE, row.instance());
      metrics.add(
          new Metric(
              "backend_up",
              "Whether the instance is serving without a problem",
              labels,
              Instances.isHealthy(row) ? 1 : 0));
      instances.describe(row).ifPresent(details -> addLoad(metrics, labels, details));
    }
    return metrics;
  }

  private static void addLoad(
      List<Metric> metrics, Map<String, String> labels, BackendDetails details) {
    metrics.add(
        new Metric("backend_calls_in_flight", "Calls in flight", labels, details.callsInFlight()));
    metrics.add(
        new Metric("backend_calls_waiting", "Queued calls", labels, details.callsWaiting()));
    metrics.add(
        new Metric(
            "backend_calls_limit", "Maximum calls in flight", labels, details.concurrency()));
    metrics.add(
        new Metric(
            "backend_warnings", "Warnings about the database", labels, details.warnings().size()));
    metrics.add(new Metric("backend_permits", "Snapshot permits", labels, details.permits()));
    metrics.add(new Metric("backend_slots", "Long-operation slots", labels, details.slots()));
    details
        .freePermits()
        .ifPresent(free ->
            metrics.add(
                new Metric(
                    "backend_free_permits", "Free snapshot permits", labels, (double) free)));
    details
        .freeSlots()
        .ifPresent(free ->
            metrics.add(
                new Metric(
                    "backend_free_slots", "Free long-operation slots", labels, (double) free)));
    for (Gauge gauge : details.gauges()) {
      double value = gauge.value() / (gauge.name().endsWith("_ms") ? 1000.0 : 1.0);
      metrics.add(
          new Metric(
              "backend_" + gauge.name().replaceFirst("_ms$", "_seconds"),
              gauge.description(),
              labels,
              value));
    }
  }

  List<Metric> configuration() {
    return List.of(
        new Metric(
            "configuration_problems",
            "Files in etc/ that are not fully in effect",
            Map.of(),
            require(configurationService, PLUGIN_MANAGER).problems().size()));
  }

  List<Metric> poller() {
    PollerStatus status = require(pollerService).status();
    List<Metric> metrics = new ArrayList<>();
    metrics.add(
        new Metric(
            "poller_passes_total", "Reconciliation passes", Map.of(), (double) status.passes()));
    metrics.add(
        new Metric(
            "poller_pending_operations",
            "Tables being created or deleted",
            Map.of(),
            status.operations().size()));
    metrics.add(
        new Metric(
            "index_backfills", "Unfinished index backfills", Map.of(), status.backfills().size()));
    status
        .lastPass()
        .ifPresent(time ->
            metrics.add(
                new Metric(
                    "poller_last_pass_age_seconds",
                    "Time since the last reconciliation pass",
                    Map.of(),
                    secondsSince(time))));
    status
        .wakes()
        .forEach((reason, count) ->
            metrics.add(
                new Metric(
                    "poller_wakes_total",
                    "Poller wake-ups",
                    Map.of("reason", reason),
                    count.doubleValue())));
    double oldestDrop =
        status.drops().stream().mapToDouble(drop -> secondsSince(drop.since())).max().orElse(0);
    metrics.add(
        new Metric(
            "poller_oldest_drop_age_seconds",
            "Age of the oldest deferred drop",
            Map.of(),
            oldestDrop));
    return metrics;
  }

  List<Metric> swaps() {
    List<Metric> metrics = new ArrayList<>();
    for (SwapSummary swap : require(swapService).list()) {
      if (swap.state() != SwapSummary.State.ENDED) {
        Map<String, String> labels =
            Map.of("account", swap.account(), "table", swap.table(), "state", swap.state().name());
        metrics.add(
            new Metric(
                "swap_age_seconds",
                "Time since an open swap started",
                labels,
                secondsSince(swap.startedAt())));
      }
    }
    return metrics;
  }

  List<Metric> health() {
    Map<String, Integer> worst = new TreeMap<>();
    require(healthService, HEALTH_MONITOR)
        .recentResults()
        .forEach(result -> worst.merge(result.check(), result.status().level(), Math::max));
    return worst.entrySet().stream()
        .map(check ->
            new Metric(
                "health_status",
                "Result of a health check: 0 OK, 1 warning, 2 failed",
                Map.of("check", check.getKey()),
                check.getValue()))
        .toList();
  }

  private static double secondsSince(Instant time) {
    return Math.max(0, Duration.between(time, Instant.now()).toMillis() / 1000.0);
  }
}
