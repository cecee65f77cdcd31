package io.stillpoint.console.health;

import static org.apache.felix.hc.api.Result.Status.CRITICAL;
import static org.apache.felix.hc.api.Result.Status.OK;

import io.stillpoint.console.backend.Instances;
import io.stillpoint.engine.admin.BackendSummary;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.apache.felix.hc.api.ResultLog;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Fails for each configured backend instance that does not serve, or reports a problem. */
@Component(property = "hc.name=" + InstancesCheck.NAME)
public final class InstancesCheck implements HealthCheck {
  static final String NAME = "instances";

  private final Instances instances;

  @Activate
  public InstancesCheck(@Reference Instances instances) {
    this.instances = instances;
  }

  @Override
  public Result execute() {
    ResultLog log = new ResultLog();
    for (BackendSummary row : instances.list()) {
      String detail = row.reason().map(reason -> reason + advice(row)).orElse(row.status().name());
      log.add(
          new ResultLog.Entry(
              Instances.isHealthy(row) ? OK : CRITICAL, row.instance() + ": " + detail));
    }
    return new Result(log);
  }

  /** The reason of an absent instance already ends with the next step. */
  private static String advice(BackendSummary row) {
    return row.status() == BackendSummary.Status.ABSENT
        ? ""
        : " See instance:diag " + row.instance() + ".";
  }
}
