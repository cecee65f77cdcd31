package io.stillpoint.engine.table.lifecycle;

import io.stillpoint.engine.admin.Metric;
import io.stillpoint.engine.admin.MetricSource;
import io.stillpoint.engine.changelog.ChangeLogs;
import java.util.ArrayList;
import java.util.List;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Reports how far each change log trails its table, and warns about one that is stuck. */
@Component(
    service = {MetricSource.class, HealthCheck.class},
    property = "hc.name=change logs")
public final class ChangeLogMonitor implements MetricSource, HealthCheck {
  private final ChangeLogs logs;

  @Activate
  public ChangeLogMonitor(@Reference ChangeLogs changeLogs) {
    logs = changeLogs;
  }

  @Override
  public List<Metric> metrics() {
    List<Metric> metrics = new ArrayList<>();
    logs.lags()
        .forEach((table, lag) ->
            metrics.add(
                Metric.ofTable(
                    "stream_lag_seconds",
                    "Age of the oldest write that may not be in the stream yet",
                    table.account(),
                    table.name(),
                    Math.max(0, lag.toMillis()) / 1e3)));
    logs.trimLags()
        .forEach((table, lag) ->
            metrics.add(
                Metric.ofTable(
                    "trim_lag_seconds",
                    "Time for which the removal of expired change records has had work left",
                    table.account(),
                    table.name(),
                    Math.max(0, lag.toMillis()) / 1e3)));
    return metrics;
  }

  @Override
  public Result execute() {
    List<String> problems = logs.problems();
    return problems.isEmpty()
        ? new Result(Result.Status.OK, "No change log is behind")
        : new Result(Result.Status.WARN, String.join(" ", problems));
  }
}
