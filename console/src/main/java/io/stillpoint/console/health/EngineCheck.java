package io.stillpoint.console.health;

import static org.apache.felix.hc.api.Result.Status.OK;

import io.stillpoint.console.command.Services;
import io.stillpoint.engine.admin.RequestStatistics;
import java.util.Optional;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Fails while the engine is not running. A stopped engine bundle declares no checks of its own. */
@Component(property = {"hc.name=engine", "hc.tags=" + HealthMonitor.READY})
public final class EngineCheck implements HealthCheck {
  @Reference volatile Optional<RequestStatistics> engine;

  @Override
  public Result execute() {
    Services.require(engine);
    return new Result(OK, "Running");
  }
}
