package io.stillpoint.engine.table.lifecycle;

import io.stillpoint.engine.admin.Metric;
import io.stillpoint.engine.admin.MetricSource;
import io.stillpoint.engine.table.ttl.ExpiryService;
import java.util.ArrayList;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Reports how far the deletion of each table's expired items is behind. */
@Component
public final class ExpiryMonitor implements MetricSource {
  private final ExpiryService expiry;

  @Activate
  public ExpiryMonitor(@Reference ExpiryService expiry) {
    this.expiry = expiry;
  }

  @Override
  public List<Metric> metrics() {
    List<Metric> metrics = new ArrayList<>();
    expiry
        .lags()
        .forEach((table, lag) ->
            metrics.add(
                Metric.ofTable(
                    "ttl_lag_seconds",
                    "Time for which an expired item may have been waiting for its deletion",
                    table.account(),
                    table.name(),
                    (double) lag.toSeconds())));
    return metrics;
  }
}
