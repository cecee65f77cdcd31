package io.stillpoint.console.health;

import static org.apache.felix.hc.api.Result.Status.OK;
import static org.apache.felix.hc.api.Result.Status.WARN;

import io.stillpoint.console.output.Formats;
import io.stillpoint.engine.admin.Metric;
import io.stillpoint.engine.admin.MetricSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.apache.felix.hc.api.ResultLog;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

/** Reports the connections of both listeners, and warns when one has nearly run out. */
@Component(property = {"hc.name=connections", "hc.tags=" + HealthMonitor.LOGGED})
public final class ConnectionsCheck implements HealthCheck, MetricSource {
  private static final double NEARLY_FULL = 0.9;

  private final BundleContext context;

  @Activate
  public ConnectionsCheck(BundleContext context) {
    this.context = context;
  }

  @Override
  public Result execute() {
    ResultLog log = new ResultLog();
    Listeners.running(context)
        .forEach((name, status) -> {
          String detail =
              "%s: %s of %s in use"
                  .formatted(
                      name, Formats.count(status.connections()), Formats.count(status.limit()));
          log.add(
              status.connections() < NEARLY_FULL * status.limit()
                  ? new ResultLog.Entry(OK, detail)
                  : new ResultLog.Entry(
                      WARN,
                      detail
                          + ". At the limit, idle clients are evicted or new ones rejected. Look for a client that leaks connections"
                          + (name.equals("admin")
                              ? "."
                              : ", or raise maxConnections and the limit on open files.")));
        });
    return log.iterator().hasNext() ? new Result(log) : new Result(OK, "No listener is running");
  }

  @Override
  public List<Metric> metrics() {
    List<Metric> metrics = new ArrayList<>();
    Listeners.running(context)
        .forEach((name, status) -> {
          Map<String, String> labels = Map.of("listener", name);
          metrics.add(
              new Metric("connections_open", "Open connections", labels, status.connections()));
          metrics.add(
              new Metric("connections_limit", "Maximum connections", labels, status.limit()));
          metrics.add(
              new Metric(
                  "connections_rejected_total",
                  "Connections rejected for overload",
                  labels,
                  (double) status.rejected()));
          status
              .evictions()
              .forEach((reason, count) ->
                  metrics.add(
                      new Metric(
                          "evictions_total",
                          "Clients evicted to stay within a limit",
                          Map.of("listener", name, "reason", reason),
                          count.doubleValue())));
        });
    return metrics;
  }
}
