package io.stillpoint.console.health;

import static org.apache.felix.hc.api.Result.Status.OK;
import static org.apache.felix.hc.api.Result.Status.WARN;

import io.stillpoint.plugins.Plugins;
import io.stillpoint.plugins.RejectedFile;
import java.util.List;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.apache.felix.hc.api.ResultLog;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Warns of pins, missing plugins, and rejected files, which may prevent the next server start. */
@Component(property = "hc.name=plugins")
public final class PluginsCheck implements HealthCheck {
  private final Plugins plugins;

  @Activate
  public PluginsCheck(@Reference Plugins plugins) {
    this.plugins = plugins;
  }

  @Override
  public Result execute() {
    List<RejectedFile> rejected = plugins.rejectedFiles();
    ResultLog log = new ResultLog();
    rejected.forEach(
        file -> log.add(new ResultLog.Entry(WARN, "deploy/" + file.name() + ": " + file.reason())));
    plugins.warnings().forEach(warning -> log.add(new ResultLog.Entry(WARN, warning)));
    return log.iterator().hasNext()
        ? new Result(log)
        : new Result(OK, "No pins, and no rejected files in deploy/");
  }
}
