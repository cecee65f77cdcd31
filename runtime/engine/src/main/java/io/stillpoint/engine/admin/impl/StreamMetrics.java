package io.stillpoint.engine.admin.impl;

import io.stillpoint.engine.admin.Metric;
import io.stillpoint.engine.admin.MetricSource;
import io.stillpoint.engine.changelog.ChangeLogs;
import io.stillpoint.engine.table.lifecycle.ControlPlane;
import java.util.ArrayList;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Reports how far each change log trails its table. */
@Component(service = MetricSource.class)
public final class StreamMetrics implements MetricSource {
  private final ChangeLogs logs;

  @Activate
  public StreamMetrics(@Reference ControlPlane control) {
    logs = control.changeLogs();
  }

  @Override
  public List<Metric> metrics() {
    List<Metric> metrics = new ArrayList<>();
    logs.lags()
        .forEach(
            (table, lag) ->
                metrics.add(
                    Metric.ofTable(
                        "stream_lag_seconds",
                        "Age of the oldest write that may not be in the stream yet",
                        table.account(),
                        table.name(),
                        Math.max(0, lag.toMillis()) / 1e3)));
    return metrics;
  }
}
