package io.stillpoint.console.health;

import static org.apache.felix.hc.api.Result.Status.OK;
import static org.apache.felix.hc.api.Result.Status.WARN;

import io.stillpoint.console.backend.Instances;
import io.stillpoint.engine.admin.BackendDetails;
import io.stillpoint.engine.admin.BackendSummary;
import java.util.List;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.apache.felix.hc.api.ResultLog;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Passes on the warnings of serving instances, such as a lock that blocks requests. It asks no
 * database, so it also answers while every connection waits.
 */
@Component(property = {"hc.name=databases", "hc.tags=" + HealthMonitor.LOGGED})
public final class DatabasesCheck implements HealthCheck {
  private final Instances instances;

  @Activate
  public DatabasesCheck(@Reference Instances instances) {
    this.instances = instances;
  }

  @Override
  public Result execute() {
    ResultLog log = new ResultLog();
    for (BackendSummary row : instances.list()) {
      for (String warning :
          instances.describe(row).map(BackendDetails::warnings).orElse(List.of())) {
        log.add(new ResultLog.Entry(WARN, row.instance() + ": " + warning));
      }
    }
    return log.iterator().hasNext() ? new Result(log) : new Result(OK, "No warnings");
  }
}
