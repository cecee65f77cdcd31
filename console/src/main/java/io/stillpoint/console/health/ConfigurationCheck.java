package io.stillpoint.console.health;

import static org.apache.felix.hc.api.Result.Status.OK;
import static org.apache.felix.hc.api.Result.Status.WARN;

import io.stillpoint.plugins.ConfigurationFiles;
import java.util.Map;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.apache.felix.hc.api.ResultLog;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Warns of each file in {@code etc/} that is not in effect. */
@Component(property = "hc.name=configuration")
public final class ConfigurationCheck implements HealthCheck {
  private final ConfigurationFiles files;

  @Activate
  public ConfigurationCheck(@Reference ConfigurationFiles files) {
    this.files = files;
  }

  @Override
  public Result execute() {
    Map<String, String> problems = files.problems();
    ResultLog log = new ResultLog();
    problems.forEach((file, problem) -> log.add(new ResultLog.Entry(WARN, file + ": " + problem)));
    return problems.isEmpty() ? new Result(OK, "All files in etc/ are in effect") : new Result(log);
  }
}
