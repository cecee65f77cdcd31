package io.stillpoint.console.web;

import static io.stillpoint.console.command.Services.Provider.HEALTH_MONITOR;
import static io.stillpoint.console.command.Services.Provider.METRICS_COLLECTOR;
import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.health.CheckResult;
import io.stillpoint.console.health.HealthMonitor;
import io.stillpoint.console.metrics.MetricsCollector;
import io.stillpoint.console.metrics.PrometheusFormat;
import io.stillpoint.console.web.Route.Request;
import io.stillpoint.engine.admin.RequestStatistics;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Provides the data for health probes and for Prometheus. Thread-safe. */
@Component(service = MonitoringApi.class)
public final class MonitoringApi {
  @Reference volatile Optional<HealthMonitor> healthService;
  @Reference volatile Optional<MetricsCollector> metricsService;
  @Reference volatile Optional<RequestStatistics> statisticsService;

  /** Runs the health checks that have a tag, and reports as much as the caller may know. */
  void sendHealth(WebExchange exchange, String tag, AccessPolicy policy) {
    List<CheckResult> results = require(healthService, HEALTH_MONITOR).checkTagged(tag);
    boolean up = results.stream().noneMatch(result -> result.status() == CheckResult.Status.FAILED);
    if (policy.user(exchange).isEmpty()) {
      // Load balancers pass the body on, and the details name hosts, schemas and paths.
      results =
          policy.mayRead(exchange)
              ? results.stream().map(CheckResult::withoutDetail).toList()
              : List.of();
    }
    exchange.sendJsonText(up ? 200 : 503, new HealthReport(up, results).toJson());
  }

  void sendMetrics(Request request) throws IOException {
    byte[] metrics =
        PrometheusFormat.write(
            statisticsService.orElse(null),
            require(metricsService, METRICS_COLLECTOR).collectAll());
    request.exchange().send(200, PrometheusFormat.CONTENT_TYPE, metrics);
  }
}
