package io.stillpoint.console.web;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.console.backend.Instances;
import io.stillpoint.console.command.Shell;
import io.stillpoint.console.health.HealthMonitor;
import io.stillpoint.console.metrics.MetricsCollector;
import io.stillpoint.console.probe.Probe;
import io.stillpoint.engine.admin.BackendDetails;
import io.stillpoint.engine.admin.BackendSummary;
import io.stillpoint.engine.admin.Jobs;
import io.stillpoint.engine.admin.Poller;
import io.stillpoint.engine.admin.RequestCounts;
import io.stillpoint.engine.admin.RequestStatistics;
import io.stillpoint.engine.admin.Swaps;
import io.stillpoint.engine.admin.Tables;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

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
          "plugins");

  /** Limits the load that many open pages cause. */
  private static final Duration MAX_AGE = Duration.ofMillis(250);

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Shell shell;
  private final PluginApi plugins;
  private final Map<String, Probe<Object>> probes = new ConcurrentHashMap<>();

  /** Cumulative counts, from which the page computes rates and percentiles. */
  record Requests(long epochMillis, List<Double> bounds, List<RequestCounts> counts) {}

  record Instance(BackendSummary summary, Optional<BackendDetails> details) {}

  StatusApi(Shell shell, PluginApi plugins) {
    this.plugins = plugins;
    this.shell = shell;
  }

  /** Returns a resource as a value for {@code Json}, or throws {@link AdminException}. */
  Object read(String resource) {
    if (!RESOURCES.contains(resource)) {
      throw HttpException.notFound();
    }
    return probes
        .computeIfAbsent(resource, name -> new Probe<>(name, () -> load(name)))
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
      case "plugins" -> plugins.status();
      case "health" -> shell.service(HealthMonitor.class).recentResults();
      case "metrics" -> shell.service(MetricsCollector.class).collectContributed();
      default -> throw new IllegalArgumentException(resource);
    };
  }
}
