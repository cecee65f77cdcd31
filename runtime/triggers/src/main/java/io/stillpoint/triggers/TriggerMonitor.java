package io.stillpoint.triggers;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Metric;
import io.stillpoint.engine.admin.MetricSource;
import io.stillpoint.triggers.admin.Triggers;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Reports the triggers of all servers. */
@Component(
    service = {HealthCheck.class, MetricSource.class},
    property = "hc.name=triggers")
public final class TriggerMonitor implements HealthCheck, MetricSource {
  private final Triggers triggers;

  @Activate
  public TriggerMonitor(@Reference Triggers triggers) {
    this.triggers = triggers;
  }

  @Override
  public Result execute() {
    try {
      String warnings =
          triggers.list().stream()
              .filter(trigger -> trigger.problem().isPresent())
              .map(trigger ->
                  "%s of table '%s': %s"
                      .formatted(
                          trigger.id(),
                          trigger.definition().table(),
                          trigger.problem().orElseThrow()))
              .collect(Collectors.joining(" "));
      return warnings.isEmpty()
          ? new Result(Result.Status.OK, "No trigger is held up")
          : new Result(Result.Status.WARN, warnings);
    } catch (AdminException e) {
      return new Result(Result.Status.WARN, "Cannot read the triggers: " + e.getMessage());
    }
  }

  @Override
  public List<Metric> metrics() {
    return triggers.list().stream()
        .map(trigger ->
            new Metric(
                "trigger_lag_seconds",
                "Age of a trigger's oldest undelivered record, or the time for which no server has run it",
                Map.of(
                    "trigger",
                    trigger.id(),
                    "account",
                    trigger.definition().account(),
                    "table",
                    trigger.definition().table()),
                trigger.lag().toMillis() / 1e3))
        .toList();
  }
}
