package io.stillpoint.console.web;

import static io.stillpoint.console.command.Services.Provider.HEALTH_MONITOR;
import static io.stillpoint.console.command.Services.Provider.METRICS_COLLECTOR;
import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.health.CheckResult;
import io.stillpoint.console.health.HealthMonitor;
import io.stillpoint.console.metrics.MetricsCollector;
import io.stillpoint.console.metrics.PrometheusFormat;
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

  /** Runs the health checks that have a tag. */
  List<CheckResult> checkHealth(String tag) {
    return require(healthService, HEALTH_MONITOR).checkTagged(tag);
  }

  /** Returns all metrics in the format {@link PrometheusFormat#CONTENT_TYPE}. */
  byte[] scrape() throws IOException {
    return PrometheusFormat.write(
        statisticsService.orElse(null), require(metricsService, METRICS_COLLECTOR).collectAll());
  }
}
