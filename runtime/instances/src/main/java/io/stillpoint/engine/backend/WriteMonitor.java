package io.stillpoint.engine.backend;

import io.stillpoint.engine.admin.Metric;
import io.stillpoint.engine.admin.MetricSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Reports instances whose writes keep failing, whatever status their backend declares. */
@Component(
    service = {MetricSource.class, HealthCheck.class},
    property = "hc.name=writes")
public final class WriteMonitor implements MetricSource, HealthCheck {
  private final BackendServices services;

  @Activate
  public WriteMonitor(@Reference BackendServices services) {
    this.services = services;
  }

  @Override
  public List<Metric> metrics() {
    return services.currentMonitors().entrySet().stream()
        .map(instance ->
            new Metric(
                "backend_write_failures_total",
                "Writes that the database rejected or did not confirm",
                Map.of("backend_instance", instance.getKey()),
                (double) instance.getValue().writeFailures().total()))
        .toList();
  }

  @Override
  public Result execute() {
    String problems =
        services.currentMonitors().entrySet().stream()
            .flatMap(instance ->
                instance
                    .getValue()
                    .writeFailures()
                    .problem()
                    .map(text -> instance.getKey() + ": " + text)
                    .stream())
            .collect(Collectors.joining(" "));
    return problems.isEmpty()
        ? new Result(Result.Status.OK, "No instance keeps rejecting writes")
        : new Result(Result.Status.WARN, problems);
  }
}
